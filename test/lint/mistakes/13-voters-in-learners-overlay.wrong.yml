# The learners overlay lists the voters node001 and node002 too; they take their role from it, restart together, and stay in the learners overlay afterwards.
- name: Add node003 to node001 and node002
  hosts: headnode
  tasks:
    - name: Check the cluster before the addition
      etcd_health:
        voters: 2
        learners: 0
    - name: Check that etcd is stopped on node003
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: node003
    - name: Move old data on node003 aside
      directory:
        path: /var/lib/etcd
        state: empty
        mode: "0700"
        unless_active: etcd
      delegate_to: node003
    - name: Take a snapshot before the addition
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: Add node003 as a learner
      etcdctl_member:
        name: node003
        peer_url: https://10.141.0.3:2380
        state: learner
    - name: Take a snapshot before BCM restarts the voters
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: Start etcd on node003
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            clone_from: kube-default-etcd
            priority: 510
            all_head_nodes: false
            categories: []
            nodes: [node001, node002, node003]
            roles:
              - name: Etcd::Host
                options_present: [--initial-cluster-state=existing]
    - name: Wait for etcd on node003
      systemd_check:
        unit: etcd
        state: active
        stable_for: 10
      delegate_to: node003
      register: running
    - name: Wait for the voters
      etcd_health:
        timeout: 300
    - name: Wait for the learner
      wait_for_learner:
        peer_url: https://10.141.0.3:2380
    - name: Move node003 to the default overlay
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            nodes_absent: [node003]
          - name: kube-default-etcd
            nodes_present: [node003]
    - name: Wait for the restart on node003
      systemd_check:
        unit: etcd
        state: active
        other_than_pid: "{{ running.main_pid }}"
        stable_for: 10
      delegate_to: node003
    - name: Wait for the learner again
      wait_for_learner:
        peer_url: https://10.141.0.3:2380
    - name: Promote node003
      etcdctl_member:
        name: node003
        peer_url: https://10.141.0.3:2380
        state: voter
    - name: Check the cluster after the addition
      etcd_health:
        voters: 3
        learners: 0
        equal_hashes: true
