# The member is removed from etcd after its backup and then restored from that copy; the cluster rejects the removed identity, and two voters remain.
- name: Change the disks of a member and keep its data
  hosts: headnode
  vars:
    node: node003
  tasks:
    - name: Back up
      block:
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
            dest: "/cm/shared/etcd-backups/{{ node }}/etcd"
            marker: write
          delegate_to: "{{ node }}"
        - name: "Remove {{ node }} for the time of the maintenance"
          etcdctl_member:
            name: "{{ node }}"
            state: absent
    - name: Wait for the maintenance
      pause:
        prompt: "Change the disks of {{ node }}, then press Enter"
    - name: Restore
      block:
        - name: "Check that etcd is stopped on {{ node }}"
          systemd_check:
            unit: etcd
            state: inactive
            timeout: 0
          delegate_to: "{{ node }}"
        - name: "Restore the data of {{ node }}"
          rsync_dir:
            src: "/cm/shared/etcd-backups/{{ node }}/etcd"
            dest: /var/lib/etcd
            marker: check
          delegate_to: "{{ node }}"
        - name: Take a snapshot before BCM restarts the voters
          etcd_snapshot:
            directory: /cm/shared/backup/etcd
        - name: "Start etcd on {{ node }}"
          cmsh_overlay:
            overlays:
              - name: kube-default-etcd
                nodes_present: ["{{ node }}"]
          allow: [voters-down]
        - name: "Wait for etcd on {{ node }}"
          systemd_check:
            unit: etcd
            state: active
            stable_for: 10
          delegate_to: "{{ node }}"
        - name: Check the cluster after the restore
          etcd_health:
            voters: 3
            learners: 0
            equal_hashes: true
            timeout: 300
