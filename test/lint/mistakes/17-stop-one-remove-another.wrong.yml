# node003 is stopped but node002 is removed from etcd; if that went through, one of the two remaining voters would be down and the quorum lost.
- name: Remove node003 from three voters
  hosts: headnode
  tasks:
    - name: Check the cluster before the removal
      etcd_health:
        voters: 3
        learners: 0
    - name: Move leadership away from node003
      etcd_move_leader:
        away_from: node003
    - name: Take a snapshot before the removal
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: Stop etcd on node003
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd
            nodes_absent: [node003]
          - name: kube-default-etcd-learners
            nodes_absent: [node003]
    - name: Wait until etcd has stopped on node003
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 120
      delegate_to: node003
    - name: Remove node003
      etcdctl_member:
        name: node002
        peer_url: https://10.141.0.2:2380
        state: absent
    - name: Move old data on node003 aside
      directory:
        path: /var/lib/etcd
        state: empty
        mode: "0700"
        unless_active: etcd
      delegate_to: node003
    - name: Check the cluster after the removal
      etcd_health:
        voters: 2
        learners: 0
