# Add a third voter.
- name: Add a third voter
  hosts: headnode
  vars:
    node: node003
    address: 10.141.0.3
  tasks:
    - name: Check the cluster before the addition
      etcd_health:
        voters: 2
        learners: 0
    - name: "Check that etcd is stopped on {{ node }}"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ node }}"
    - name: "Move old data on {{ node }} aside"
      directory:
        path: /var/lib/etcd
        state: empty
        mode: "0700"
        unless_active: etcd
      delegate_to: "{{ node }}"
    - name: Take a snapshot before the addition
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: "Add {{ node }} as a learner"
      etcdctl_member:
        name: "{{ node }}"
        peer_url: "https://{{ address }}:2380"
        state: learner
    - name: Take a snapshot before BCM restarts the voters
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: "Start etcd on {{ node }}"
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            clone_from: kube-default-etcd
            priority: 510
            all_head_nodes: false
            categories: []
            nodes: ["{{ node }}"]
            roles:
              - name: Etcd::Host
                options_present: [--initial-cluster-state=existing]
    - name: "Wait for etcd on {{ node }}"
      systemd_check:
        unit: etcd
        state: active
        stable_for: 10
      delegate_to: "{{ node }}"
      register: running
    - name: Wait for the voters
      etcd_health:
        timeout: 300
    - name: Wait for the learner
      wait_for_learner:
        peer_url: "https://{{ address }}:2380"
    - name: "Move {{ node }} to the default overlay"
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            nodes_absent: ["{{ node }}"]
          - name: kube-default-etcd
            nodes_present: ["{{ node }}"]
    - name: "Wait for the restart on {{ node }}"
      systemd_check:
        unit: etcd
        state: active
        other_than_pid: "{{ running.main_pid }}"
        stable_for: 10
      delegate_to: "{{ node }}"
    - name: Wait for the learner again
      wait_for_learner:
        peer_url: "https://{{ address }}:2380"
    - name: "Promote {{ node }}"
      etcdctl_member:
        name: "{{ node }}"
        peer_url: "https://{{ address }}:2380"
        state: voter
    - name: Check the cluster after the addition
      etcd_health:
        voters: 3
        learners: 0
        equal_hashes: true
