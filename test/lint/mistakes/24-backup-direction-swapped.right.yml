# Back up a member before its disks are changed.
- name: Back up a member before its disks are changed
  hosts: headnode
  lowers_fault_tolerance: true
  vars:
    node: node002
    backup: "/cm/shared/etcd-backups/{{ node }}/etcd"
  tasks:
    - name: Check the cluster before the stop
      etcd_health:
        voters: 3
        learners: 0
        equal_hashes: true
    - name: "Move leadership away from {{ node }}"
      etcd_move_leader:
        away_from: "{{ node }}"
    - name: Take a snapshot before the stop
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: "Stop etcd on {{ node }}"
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd
            nodes_absent: ["{{ node }}"]
    - name: "Wait until etcd has stopped on {{ node }}"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 120
      delegate_to: "{{ node }}"
    - name: "Back up the data of {{ node }}"
      rsync_dir:
        src: /var/lib/etcd
        dest: "{{ backup }}"
        marker: write
      delegate_to: "{{ node }}"
