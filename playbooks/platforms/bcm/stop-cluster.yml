# Without the role, an ordinary boot deletes the data. Those of a lost node may be newer than the snapshot.
- when: plan.silent != []
  block:
    - name: Look for data that no quorum has removed
      etcd_unsaved_data: { nodes: "{{ plan.silent }}", restoring: true }
      register: unsaved
    - name: Protect the data on {{ unsaved.nodes | join(', ') }} (NOSYNC, so no image updates)
      etcd_data_protection: { nodes: "{{ unsaved.nodes }}" }
      when: unsaved.nodes != []

# BCM stops only what it has started, so an etcd that was started by hand on a node without the role would keep running.
# It is stopped first, because the guard can no longer read the cluster once the others have stopped.
- name: Stop etcd where BCM does not run it
  vars: { without_role: "{{ old_nodes | difference(site.configured_nodes) | difference(site.joining_nodes) }}" }
  etcd_stop_units: { nodes: "{{ without_role }}" }
  when: without_role != []
  allow: [voters-down, unseen, quorum-lost, no-quorum, alarm, wrong-cluster]

- name: Take all nodes out of the overlays
  cmsh_overlay:
    overlays:
      - { name: "{{ site.overlay }}", nodes: [], categories: [], all_head_nodes: false }
      - { name: "{{ site.learners_overlay }}", nodes_absent: "{{ site.joining_nodes }}" }
  allow: [voters-down, unseen, quorum-lost, no-quorum, alarm, wrong-cluster]
