# node003 is restored from the copy of node002; two nodes would run the same member identity.
- name: Restore a stopped member after its disks were changed
  hosts: headnode
  vars:
    node: node003
    backups: /cm/shared/etcd-backups
  tasks:
    - name: "Check that etcd is stopped on {{ node }}"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ node }}"
    - name: "Restore the data of {{ node }}"
      rsync_dir:
        src: "{{ backups }}/node002/etcd"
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
