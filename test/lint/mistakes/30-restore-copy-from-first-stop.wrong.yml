# No new backup is made at the second stop, so the copy from the first is restored after the member has run again; it is stale and would panic or lose acknowledged writes.
- name: Maintain node003 in two stages
  hosts: headnode
  tasks:
    - name: First stop
      block:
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
    - name: Wait for the maintenance
      pause:
        prompt: Change the disks of node003, then press Enter
    - name: First start
      block:
        - name: Check that etcd is stopped on node003
          systemd_check:
            unit: etcd
            state: inactive
            timeout: 0
          delegate_to: node003
        - name: Restore the data of node003
          rsync_dir:
            src: /cm/shared/etcd-backups/node003/etcd
            dest: /var/lib/etcd
            marker: check
          delegate_to: node003
        - name: Take a snapshot before BCM restarts the voters
          etcd_snapshot:
            directory: /cm/shared/backup/etcd
        - name: Start etcd on node003
          cmsh_overlay:
            overlays:
              - name: kube-default-etcd
                nodes_present: [node003]
          allow: [voters-down]
        - name: Wait for etcd on node003
          systemd_check:
            unit: etcd
            state: active
            stable_for: 10
          delegate_to: node003
        - name: Check the cluster after the restore
          etcd_health:
            voters: 3
            learners: 0
            equal_hashes: true
            timeout: 300
    - name: Second stop
      block:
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
    - name: Wait for the maintenance
      pause:
        prompt: Reinstall node003, then press Enter
    - name: Second start
      block:
        - name: Check that etcd is stopped on node003
          systemd_check:
            unit: etcd
            state: inactive
            timeout: 0
          delegate_to: node003
        - name: Restore the data of node003
          rsync_dir:
            src: /cm/shared/etcd-backups/node003/etcd
            dest: /var/lib/etcd
            marker: check
          delegate_to: node003
        - name: Take a snapshot before BCM restarts the voters
          etcd_snapshot:
            directory: /cm/shared/backup/etcd
        - name: Start etcd on node003
          cmsh_overlay:
            overlays:
              - name: kube-default-etcd
                nodes_present: [node003]
          allow: [voters-down]
        - name: Wait for etcd on node003
          systemd_check:
            unit: etcd
            state: active
            stable_for: 10
          delegate_to: node003
        - name: Check the cluster after the restore
          etcd_health:
            voters: 3
            learners: 0
            equal_hashes: true
            timeout: 300
