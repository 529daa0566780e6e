# node004 is stopped and its data is moved aside, but it is never removed from etcd; a dead voter counts towards the quorum, and one more failure stops the cluster.
- name: Retire node004 for good
  hosts: headnode
  tasks:
    - name: Check the cluster before the removal
      etcd_health:
        voters: 4
        learners: 0
    - name: Move leadership away from node004
      etcd_move_leader:
        away_from: node004
    - name: Take a snapshot before the removal
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: Stop etcd on node004
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd
            nodes_absent: [node004]
          - name: kube-default-etcd-learners
            nodes_absent: [node004]
    - name: Wait until etcd has stopped on node004
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 120
      delegate_to: node004
    - name: Move old data on node004 aside
      directory:
        path: /var/lib/etcd
        state: empty
        mode: "0700"
        unless_active: etcd
      delegate_to: node004
    - name: Check the cluster after the removal
      etcd_health:
        stable_for: 6
