# A node that does not answer starts etcd when it is back. If it was removed meanwhile, the others refuse it.
- name: Stop and disable etcd on {{ node }}
  systemd_service: { name: etcd, state: stopped, enabled: false }
  delegate_to: "{{ node }}"
  when: node in site.configured_nodes + plan.running_nodes | default([])
  ignore_unreachable: "{{ may_fail | default(false) }}"
  register: stopping
