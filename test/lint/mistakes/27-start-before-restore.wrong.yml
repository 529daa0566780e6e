# node002 goes back into the overlay before its data is restored; etcd starts with an empty directory ("already been bootstrapped") and races with the copy.
- name: Restore node002 after its reinstallation
  hosts: headnode
  tasks:
    - name: Check that etcd is stopped on node002
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: node002
    - name: Take a snapshot before BCM restarts the voters
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: Start etcd on node002
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd
            nodes_present: [node002]
      allow: [voters-down]
    - name: Restore the data of node002
      rsync_dir:
        src: /cm/shared/etcd-backups/node002/etcd
        dest: /var/lib/etcd
        marker: check
      delegate_to: node002
    - name: Wait for etcd on node002
      systemd_check:
        unit: etcd
        state: active
        stable_for: 10
      delegate_to: node002
    - name: Check the cluster after the restore
      etcd_health:
        voters: 3
        learners: 0
        equal_hashes: true
        timeout: 300
