# Starts the members on `nodes` with the data that they have. After a restore, `members` are those of the new cluster.
- name: Start etcd on {{ item }}
  etcd_pod: { state: started, members: "{{ members | default([]) }}", api_server: false }
  delegate_to: "{{ item }}"
  loop: "{{ nodes }}"
  loop_control: { parallel: true }
