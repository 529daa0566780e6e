# BCM may delete old data at the next boot, whether they are moved aside or their node has left the overlay. So data that exist only on
# `holders` are saved to shared storage first. `kept_by` names the `snapshot` or the `cluster_id` whose data need no copy.
- name: Save data that exist only on {{ holders | join(', ') }}
  etcd_save_data:
    hosts: "{{ holders }}"
    data_dirs: "{{ site.data_dirs }}"
    directory: "{{ backup_dir }}/replaced"
    snapshot: "{{ kept_by.snapshot | default('') }}"
    cluster_id: "{{ kept_by.cluster_id | default('') }}"
    required: "{{ 'only-copy' not in allowed_risks }}"
  when: site.traits.has_head_node and holders != []
  register: old_copies

- name: Say which data are saved
  debug: { msg: "{{ notes | join('; ') }}", in_plan: true }
  vars:
    saving: "{{ old_copies.hosts | default([]) | join(', ') }}"
    notes: "{{ (['the old data of ' ~ saving ~ ' exist nowhere else, so they are first saved in ' ~ backup_dir ~ '/replaced'] if saving else []) + old_copies.unsaved | default([]) }}"
  when: check_mode and notes != []
