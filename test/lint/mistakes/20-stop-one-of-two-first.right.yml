# Shrink two voters to one.
- name: Shrink two voters to one
  hosts: headnode
  tasks:
    - name: Check the cluster before the removal
      etcd_health:
        voters: 2
        learners: 0
    - name: Move leadership away from node002
      etcd_move_leader:
        away_from: node002
    - name: Take a snapshot before the removal
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: Remove node002
      etcdctl_member:
        name: node002
        peer_url: https://10.141.0.2:2380
        state: absent
    - name: Stop etcd on node002
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd
            nodes_absent: [node002]
          - name: kube-default-etcd-learners
            nodes_absent: [node002]
    - name: Wait until etcd has stopped on node002
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 120
      delegate_to: node002
    - name: Move old data on node002 aside
      directory:
        path: /var/lib/etcd
        state: empty
        mode: "0700"
        unless_active: etcd
      delegate_to: node002
    - name: Check the cluster after the removal
      etcd_health:
        voters: 1
        learners: 0
