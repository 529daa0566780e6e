# Starts the members on `nodes` with the data that they have. After a restore, `members` are those of the new cluster.
- name: Set up and start etcd on {{ item }}
  etcd_unit: { members: "{{ members | default([]) }}", started: true }
  delegate_to: "{{ item }}"
  loop: "{{ nodes }}"
  loop_control: { parallel: true }
