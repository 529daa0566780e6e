# Without a head node, nothing keeps etcd from starting on the nodes that were off during a restore.
- name: Warn of old members that may come back
  debug:
    msg: >-
      {{ plan.silent | join(', ') }} will start etcd with the old data after a reboot or reconnection, and a majority of
      the old members would serve clients again. Keep clients away from them until you have run this playbook again,
      which stops etcd there and moves its data aside
  when: plan.silent != [] and not restore.record.finished
