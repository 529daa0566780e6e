# Starts etcd and the API server on `nodes`. On those of the nodes that are in `hanging`, an etcd that already runs is
# restarted.
- name: Start etcd on {{ item }}
  etcd_pod: { state: started }
  delegate_to: "{{ item }}"
  loop: "{{ nodes }}"
  register: started

- name: Restart etcd if it does not answer
  etcd_pod: { state: restarted }
  delegate_to: "{{ item.item }}"
  loop: "{{ started.results }}"
  loop_control: { label: "{{ item.item }}" }
  when: item is not changed and item.item in hanging | default([])
