# BCM may delete old data at the next boot, whether they are moved aside or their node has left the overlay. So data
# that exist only on `holders` are saved to shared storage first. Data that the `snapshot` of the restore has need no
# copy.
- name: Save data that exist only on {{ holders | join(', ') }}
  etcd_save_data:
    hosts: "{{ holders }}"
    data_dirs: "{{ site.data_dirs }}"
    directory: "{{ backup_dir }}/replaced"
    snapshot: "{{ snapshot }}"
    required: "{{ 'only-copy' not in allowed_risks }}"
  when: site.traits.has_head_node and holders != []
  register: old_copies

- name: Say which data are saved
  debug: { msg: "{{ old_copies.summary }}", in_plan: true }
  when: old_copies is not skipped and old_copies.summary != ''
