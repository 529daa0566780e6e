# The cloned learners overlay does not get --initial-cluster-state=existing; node004 bootstraps as a new cluster and never joins (cluster ID mismatch).
- name: Add node004 to three voters
  hosts: headnode
  tasks:
    - name: Check the cluster before the addition
      etcd_health:
        voters: 3
        learners: 0
    - name: Check that etcd is stopped on node004
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: node004
    - name: Move old data on node004 aside
      directory:
        path: /var/lib/etcd
        state: empty
        mode: "0700"
        unless_active: etcd
      delegate_to: node004
    - name: Take a snapshot before the addition
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: Add node004 as a learner
      etcdctl_member:
        name: node004
        peer_url: https://10.141.0.4:2380
        state: learner
    - name: Take a snapshot before BCM restarts the voters
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: Start etcd on node004
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            clone_from: kube-default-etcd
            priority: 510
            all_head_nodes: false
            categories: []
            nodes: [node004]
    - name: Wait for etcd on node004
      systemd_check:
        unit: etcd
        state: active
        stable_for: 10
      delegate_to: node004
      register: running
    - name: Wait for the voters
      etcd_health:
        timeout: 300
    - name: Wait for the learner
      wait_for_learner:
        peer_url: https://10.141.0.4:2380
    - name: Move node004 to the default overlay
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            nodes_absent: [node004]
          - name: kube-default-etcd
            nodes_present: [node004]
    - name: Wait for the restart on node004
      systemd_check:
        unit: etcd
        state: active
        other_than_pid: "{{ running.main_pid }}"
        stable_for: 10
      delegate_to: node004
    - name: Wait for the learner again
      wait_for_learner:
        peer_url: https://10.141.0.4:2380
    - name: Promote node004
      etcdctl_member:
        name: node004
        peer_url: https://10.141.0.4:2380
        state: voter
    - name: Check the cluster after the addition
      etcd_health:
        voters: 4
        learners: 0
        equal_hashes: true
