# Takes back what prepare-node.yml has set. A FULL install of a data node waits for a confirmation.
- name: Take the mark as a data node off {{ item }}
  cmsh_device: { node: "{{ item }}", data_node: false }
  loop: "{{ plan.to_remove }}"
