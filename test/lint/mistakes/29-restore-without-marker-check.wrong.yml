# The data is restored with marker: none; nothing proves that the copy is current, and a stale one silently undoes acknowledged writes.
- name: Restore a stopped member (override with -e member=...)
  hosts: headnode
  vars:
    node: "{{ member | default('node003') }}"
  tasks:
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
        marker: none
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
