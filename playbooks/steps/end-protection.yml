# Ends the protection of `node` before its data are moved aside. Data that the run has not saved stay protected.
- name: End the protection of {{ node }}
  etcd_data_protection:
    nodes: ["{{ node }}"]
    state: absent
    keep_if_unsaved: "{{ 'only-copy' not in allowed_risks }}"
    backup_dir: "{{ backup_dir }}"
    snapshot: "{{ restored_from | default('') }}"
  when: site.traits.has_head_node
