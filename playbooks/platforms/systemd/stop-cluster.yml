# `old_nodes` may run members of the old cluster.
- name: Stop and disable etcd
  etcd_stop_units:
    nodes: "{{ old_nodes | intersect(site.configured_nodes) }}"
    last: "{{ plan.members | selectattr('leader') | map(attribute='node') | list }}"
  allow: [voters-down, unseen, quorum-lost, no-quorum, alarm, wrong-cluster]

- name: Warn of old members that may come back
  debug:
    msg: >-
      {{ plan.silent | join(', ') }} will start etcd with the old data after a reboot or reconnection, and a majority of the old members would serve clients again.
      Keep clients away from them until you have run this playbook again, which stops etcd there and moves its data aside
  when: plan.silent != [] and not restore.record.finished
