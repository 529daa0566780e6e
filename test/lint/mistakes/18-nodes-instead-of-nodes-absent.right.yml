# Remove a voter (override with -e leaving=... -e leaving_address=...).
- name: Remove a voter (override with -e leaving=... -e leaving_address=...)
  hosts: headnode
  vars:
    node: "{{ leaving | default('node003') }}"
    peer_url: "https://{{ leaving_address | default('10.141.0.3') }}:2380"
  tasks:
    - name: Check the cluster before the removal
      etcd_health:
        voters: 3
        learners: 0
    - name: "Move leadership away from {{ node }}"
      etcd_move_leader:
        away_from: "{{ node }}"
    - name: Take a snapshot before the removal
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: "Stop etcd on {{ node }}"
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd
            nodes_absent: ["{{ node }}"]
          - name: kube-default-etcd-learners
            nodes_absent: ["{{ node }}"]
    - name: "Wait until etcd has stopped on {{ node }}"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 120
      delegate_to: "{{ node }}"
    - name: "Remove {{ node }}"
      etcdctl_member:
        name: "{{ node }}"
        peer_url: "{{ peer_url }}"
        state: absent
    - name: "Move old data on {{ node }} aside"
      directory:
        path: /var/lib/etcd
        state: empty
        mode: "0700"
        unless_active: etcd
      delegate_to: "{{ node }}"
    - name: Check the cluster after the removal
      etcd_health:
        voters: 2
        learners: 0
