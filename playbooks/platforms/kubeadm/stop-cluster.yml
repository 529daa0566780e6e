# `old_nodes` may run members of the old cluster. Its leader stops last, so that the others elect no new one meanwhile.
- name: Stop etcd on {{ item }}
  etcd_pod: { state: stopped, timeout: "{{ stop_timeout }}" }
  delegate_to: "{{ item }}"
  loop: "{{ running | reject('in', leaders) | list + running | select('in', leaders) | list }}"
  vars:
    running: "{{ old_nodes | intersect(site.configured_nodes) }}"
    leaders: "{{ plan.members | selectattr('leader') | map(attribute='node') | list }}"
  allow: [voters-down, unseen, quorum-lost, no-quorum, alarm, wrong-cluster]

- import_tasks: ../../steps/warn-of-old-members.yml
