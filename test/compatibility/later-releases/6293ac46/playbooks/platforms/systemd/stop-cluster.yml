# Stops etcd on `old_nodes`, which may still run members of the old cluster.
- name: Stop and disable etcd
  etcd_stop_units:
    nodes: "{{ old_nodes | intersect(site.configured_nodes) }}"
    last: "{{ plan.members | selectattr('leader') | map(attribute='node') | list }}"
  allow: [voters-down, unseen, quorum-lost, no-quorum, alarm, wrong-cluster]

- import_tasks: ../../steps/warn-of-old-members.yml
