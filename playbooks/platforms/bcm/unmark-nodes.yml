# Takes back what prepare-node.yml has set. A FULL install of a data node waits for a confirmation.
- name: Look for data that still need the mark
  etcd_unsaved_data: { nodes: "{{ plan.to_remove }}", answering: true }
  register: still_unsaved
- name: Take the mark as a data node off {{ item }}
  cmsh_device: { node: "{{ item }}", data_node: false }
  loop: "{{ plan.to_remove | difference(still_unsaved.nodes) }}"
