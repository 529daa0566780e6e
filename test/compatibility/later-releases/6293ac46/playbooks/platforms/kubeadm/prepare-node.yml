# kubeadm adds, starts and promotes the member of a new node itself. A control-plane node is left to the steps that
# follow. A restore has checked that its nodes are control planes, and has no cluster that could be joined.
- name: Join {{ node }} to the control plane
  kubeadm_join:
    peer_url: "{{ site.peer_urls[node] }}"
    config: "{{ lookup('file', join_config | default('')) if join_config | default('') != '' else '' }}"
  delegate_to: "{{ node }}"
  when: restore is not defined
