# Without the role, an ordinary boot deletes the data. `unsaved` is the result of etcd_unsaved_data.
- name: Say what the protection costs
  debug:
    msg: "{{ unsaved.nodes | join(', ') }}: installmode NOSYNC, and so no image updates, until the old data are saved"
    in_plan: true
- name: Protect the data on {{ unsaved.nodes | join(', ') }} from every boot
  etcd_data_protection: { nodes: "{{ unsaved.nodes }}" }
