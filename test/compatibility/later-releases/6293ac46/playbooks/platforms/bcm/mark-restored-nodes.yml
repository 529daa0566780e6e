# Marks the nodes as prepare-node.yml does for a new member. A restore does it after the start, to keep the outage
# short.
- name: Mark the data nodes
  block:
    - name: Mark {{ item }} as a data node
      cmsh_device: { node: "{{ item }}", data_node: true }
      loop: "{{ nodes }}"
      loop_control: { parallel: true }
