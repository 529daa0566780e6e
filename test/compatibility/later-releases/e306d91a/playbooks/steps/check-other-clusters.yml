# `plan` is the result of etcd_preconditions.
- name: Check that no other cluster with keys is stopped
  assert:
    that: "'other-cluster' in allowed_risks"
    fail_msg: >-
      etcd on {{ plan.with_other_keys | join(', ') }} runs as another cluster, which has keys of its own. Check the name of the node. If it is
      right, that etcd is stopped and its data are kept, but its keys do not get into this cluster
    again_with: --allow other-cluster
  when: plan.with_other_keys != []
