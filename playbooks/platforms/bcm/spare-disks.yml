# The nodes in `silent_nodes` are about to lose the role, and their data cannot be saved now. An ordinary boot would
# then delete these data, which may have writes that the cluster lacks, unless a quorum removes their members.
- name: Look for data that no quorum has removed
  etcd_unsaved_data: { nodes: "{{ silent_nodes }}", restoring: "{{ restore is defined }}" }
  register: unsaved

- name: Say which disks are spared
  debug:
    msg: >-
      {{ unsaved.nodes | join(', ') }}: nextinstallmode is set to NOSYNC, so that the old data survive one boot. To have
      them saved after that boot
    next: status
    in_plan: true
  when: unsaved.nodes != []

- name: Keep the next boot of {{ item }} from deleting its data
  cmsh_device: { node: "{{ item }}", next_install_mode: NOSYNC }
  loop: "{{ unsaved.nodes }}"
