# The member is removed from etcd but its node stays in the overlay; BCM keeps starting a removed member, which exits each time.
- name: Remove one of five voters
  hosts: headnode
  vars:
    node: node005
    peer_url: https://10.141.0.5:2380
  tasks:
    - name: Check the cluster before the removal
      etcd_health:
        voters: 5
        learners: 0
    - name: "Move leadership away from {{ node }}"
      etcd_move_leader:
        away_from: "{{ node }}"
    - name: Take a snapshot before the removal
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: "Remove {{ node }}"
      etcdctl_member:
        name: "{{ node }}"
        peer_url: "{{ peer_url }}"
        state: absent
    - name: Check the cluster after the removal
      etcd_health:
        voters: 4
        learners: 0
