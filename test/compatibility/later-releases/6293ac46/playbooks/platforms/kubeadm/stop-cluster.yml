# `old_nodes` may run members of the old cluster. Its leader stops last, so that the others elect no new one meanwhile.
- name: Stop etcd
  etcd_stop_pods:
    nodes: "{{ old_nodes | intersect(site.configured_nodes) }}"
    last: "{{ plan.members | selectattr('leader') | map(attribute='node') | list }}"
    timeout: "{{ stop_timeout }}"
  allow: [voters-down, unseen, quorum-lost, no-quorum, alarm, wrong-cluster]

- import_tasks: ../../steps/warn-of-old-members.yml
