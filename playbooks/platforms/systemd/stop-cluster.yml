# `old_nodes` may run members of the old cluster.
- name: Stop and disable etcd on {{ item }}
  systemd_service: { name: etcd, state: stopped, enabled: false }
  delegate_to: "{{ item }}"
  loop: "{{ old_nodes | intersect(site.configured_nodes) }}"
  allow: [voters-down, unseen, quorum-lost, no-quorum, alarm, wrong-cluster]
