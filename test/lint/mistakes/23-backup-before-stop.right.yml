# Back up node003 before its disks are changed.
- name: Back up node003 before its disks are changed
  hosts: headnode
  lowers_fault_tolerance: true
  tasks:
    - name: Check the cluster before the stop
      etcd_health:
        voters: 3
        learners: 0
        equal_hashes: true
    - name: Move leadership away from node003
      etcd_move_leader:
        away_from: node003
    - name: Take a snapshot before the stop
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: Stop etcd on node003
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd
            nodes_absent: [node003]
    - name: Wait until etcd has stopped on node003
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 120
      delegate_to: node003
    - name: Back up the data of node003
      rsync_dir:
        src: /var/lib/etcd
        dest: /cm/shared/etcd-backups/node003/etcd
        marker: write
      delegate_to: node003
