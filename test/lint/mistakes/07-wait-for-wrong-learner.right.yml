# Extend three voters to five.
- name: Extend three voters to five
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
            roles:
              - name: Etcd::Host
                options_present: [--initial-cluster-state=existing]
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
        name: node004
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
        name: node004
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
    - name: Check the cluster before the addition
      etcd_health:
        voters: 4
        learners: 0
    - name: Check that etcd is stopped on node005
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: node005
    - name: Move old data on node005 aside
      directory:
        path: /var/lib/etcd
        state: empty
        mode: "0700"
        unless_active: etcd
      delegate_to: node005
    - name: Take a snapshot before the addition
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: Add node005 as a learner
      etcdctl_member:
        name: node005
        peer_url: https://10.141.0.5:2380
        state: learner
    - name: Take a snapshot before BCM restarts the voters
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: Start etcd on node005
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            clone_from: kube-default-etcd
            priority: 510
            all_head_nodes: false
            categories: []
            nodes: [node005]
            roles:
              - name: Etcd::Host
                options_present: [--initial-cluster-state=existing]
    - name: Wait for etcd on node005
      systemd_check:
        unit: etcd
        state: active
        stable_for: 10
      delegate_to: node005
      register: running
    - name: Wait for the voters
      etcd_health:
        timeout: 300
    - name: Wait for the learner
      wait_for_learner:
        name: node005
    - name: Move node005 to the default overlay
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            nodes_absent: [node005]
          - name: kube-default-etcd
            nodes_present: [node005]
    - name: Wait for the restart on node005
      systemd_check:
        unit: etcd
        state: active
        other_than_pid: "{{ running.main_pid }}"
        stable_for: 10
      delegate_to: node005
    - name: Wait for the learner again
      wait_for_learner:
        name: node005
    - name: Promote node005
      etcdctl_member:
        name: node005
        peer_url: https://10.141.0.5:2380
        state: voter
    - name: Check the cluster after the addition
      etcd_health:
        voters: 5
        learners: 0
        equal_hashes: true
