# A node that is not a control plane yet joins with kubeadm. That needs a cluster that works, so it cannot be one of the
# `new_members` of a restore.
- name: Check that {{ item }} is a control-plane node
  etcd_pod: { state: started, members: "{{ new_members | default([]) }}", api_server: false }
  delegate_to: "{{ item }}"
  loop: "{{ new_nodes if new_members is defined else [] }}"
  check_mode: true
  changed_when: false

- name: Check that the API server on {{ item }} can be stopped
  api_server: { state: stopped }
  delegate_to: "{{ item }}"
  loop: "{{ api.hosts | default([]) if new_members is defined else [] }}"
  check_mode: true
  changed_when: false

- name: Check that {{ item }} can join the control plane
  kubeadm_preflight:
    peer_url: "{{ site.peer_urls[item] }}"
    config: "{{ lookup('file', join_config | default('')) if join_config | default('') != '' else '' }}"
  delegate_to: "{{ item }}"
  loop: "{{ [] if new_members is defined else new_nodes }}"
  register: preflight

- name: Warn of differences from the other nodes
  debug: { msg: "{{ item }}", in_plan: true }
  loop: "{{ preflight.results | map(attribute='differences', default=[]) | flatten }}"
