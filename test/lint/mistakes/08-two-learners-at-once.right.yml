# Extend one voter to three.
- name: Extend one voter to three
  hosts: headnode
  vars:
    joining:
      - name: node002
        url: https://10.141.0.2:2380
      - name: node003
        url: https://10.141.0.3:2380
  tasks:
    - name: Check the cluster before the addition
      etcd_health:
        voters: 1
        learners: 0
    - name: "Check that etcd is stopped on {{ joining[0].name }}"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ joining[0].name }}"
    - name: "Move old data on {{ joining[0].name }} aside"
      directory:
        path: /var/lib/etcd
        state: empty
        mode: "0700"
        unless_active: etcd
      delegate_to: "{{ joining[0].name }}"
    - name: Take a snapshot before the addition
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: "Add {{ joining[0].name }} as a learner"
      etcdctl_member:
        name: "{{ joining[0].name }}"
        peer_url: "{{ joining[0].url }}"
        state: learner
    - name: Take a snapshot before BCM restarts the voters
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: "Start etcd on {{ joining[0].name }}"
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            clone_from: kube-default-etcd
            priority: 510
            all_head_nodes: false
            categories: []
            nodes: ["{{ joining[0].name }}"]
            roles:
              - name: Etcd::Host
                options_present: [--initial-cluster-state=existing]
    - name: "Wait for etcd on {{ joining[0].name }}"
      systemd_check:
        unit: etcd
        state: active
        stable_for: 10
      delegate_to: "{{ joining[0].name }}"
      register: running
    - name: Wait for the voters
      etcd_health:
        timeout: 300
    - name: Wait for the learner
      wait_for_learner:
        peer_url: "{{ joining[0].url }}"
    - name: "Move {{ joining[0].name }} to the default overlay"
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            nodes_absent: ["{{ joining[0].name }}"]
          - name: kube-default-etcd
            nodes_present: ["{{ joining[0].name }}"]
    - name: "Wait for the restart on {{ joining[0].name }}"
      systemd_check:
        unit: etcd
        state: active
        other_than_pid: "{{ running.main_pid }}"
        stable_for: 10
      delegate_to: "{{ joining[0].name }}"
    - name: Wait for the learner again
      wait_for_learner:
        peer_url: "{{ joining[0].url }}"
    - name: "Promote {{ joining[0].name }}"
      etcdctl_member:
        name: "{{ joining[0].name }}"
        peer_url: "{{ joining[0].url }}"
        state: voter
    - name: Check the cluster after the addition
      etcd_health:
        voters: 2
        learners: 0
        equal_hashes: true
    - name: Check the cluster before the addition
      etcd_health:
        voters: 2
        learners: 0
    - name: "Check that etcd is stopped on {{ joining[1].name }}"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ joining[1].name }}"
    - name: "Move old data on {{ joining[1].name }} aside"
      directory:
        path: /var/lib/etcd
        state: empty
        mode: "0700"
        unless_active: etcd
      delegate_to: "{{ joining[1].name }}"
    - name: Take a snapshot before the addition
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: "Add {{ joining[1].name }} as a learner"
      etcdctl_member:
        name: "{{ joining[1].name }}"
        peer_url: "{{ joining[1].url }}"
        state: learner
    - name: Take a snapshot before BCM restarts the voters
      etcd_snapshot:
        directory: /cm/shared/backup/etcd
    - name: "Start etcd on {{ joining[1].name }}"
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            clone_from: kube-default-etcd
            priority: 510
            all_head_nodes: false
            categories: []
            nodes: ["{{ joining[1].name }}"]
            roles:
              - name: Etcd::Host
                options_present: [--initial-cluster-state=existing]
    - name: "Wait for etcd on {{ joining[1].name }}"
      systemd_check:
        unit: etcd
        state: active
        stable_for: 10
      delegate_to: "{{ joining[1].name }}"
      register: running
    - name: Wait for the voters
      etcd_health:
        timeout: 300
    - name: Wait for the learner
      wait_for_learner:
        peer_url: "{{ joining[1].url }}"
    - name: "Move {{ joining[1].name }} to the default overlay"
      cmsh_overlay:
        overlays:
          - name: kube-default-etcd-learners
            nodes_absent: ["{{ joining[1].name }}"]
          - name: kube-default-etcd
            nodes_present: ["{{ joining[1].name }}"]
    - name: "Wait for the restart on {{ joining[1].name }}"
      systemd_check:
        unit: etcd
        state: active
        other_than_pid: "{{ running.main_pid }}"
        stable_for: 10
      delegate_to: "{{ joining[1].name }}"
    - name: Wait for the learner again
      wait_for_learner:
        peer_url: "{{ joining[1].url }}"
    - name: "Promote {{ joining[1].name }}"
      etcdctl_member:
        name: "{{ joining[1].name }}"
        peer_url: "{{ joining[1].url }}"
        state: voter
    - name: Check the cluster after the addition
      etcd_health:
        voters: 3
        learners: 0
        equal_hashes: true
