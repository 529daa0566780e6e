# Stops a restore that would discard data which the snapshot lacks. `restore` is the result of etcd_restore_plan.

# Restoring a serving member's own data would gain nothing, and its clients would overtake any new snapshot.
- name: Check that the serving cluster holds no newer data than the snapshot
  assert:
    that: "'newer-data' in allowed_risks"
    fail_msg: >-
      {{ restore.conflict }}. Its cluster has a quorum. A restore would discard these data, which takes --allow
      newer-data; restore-keys brings single keys back without that
    purpose: To see whether the cluster needs anything
    next: status
  when: plan.has_quorum and restore.newer_node in plan.healthy_voter_nodes
# A surviving node may hold writes that were acknowledged after the snapshot, and the snapshot may be of another
# cluster.
- name: Check that no node holds newer data than the snapshot
  assert:
    that: restore.newer_node == '' or 'newer-data' in allowed_risks
    fail_msg: >-
      {{ restore.conflict }}. To discard the data of {{ restore.newer_node }}: --allow newer-data
    purpose: "To restore the data of {{ restore.newer_node }} instead"
    next: { playbook: snapshot-without-quorum, inputs: { node: "{{ restore.newer_node }}", nodes: "{{ nodes }}" } }
