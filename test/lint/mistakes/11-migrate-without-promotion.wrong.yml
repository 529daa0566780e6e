# The new member is never promoted before the old one is removed; two voters and a learner remain, with no fault tolerance.
- name: Migrate one of three members
  hosts: headnode
  vars:
    old: node001
    old_url: https://10.141.0.1:2380
    new: node004
    new_url: https://10.141.0.4:2380
  tasks:
    - name: Bring in the new member
      block:
        - name: Check the cluster before the addition
          etcd_health:
            voters: 3
            learners: 0
        - name: "Check that etcd is stopped on {{ new }}"
          systemd_check:
            unit: etcd
            state: inactive
            timeout: 0
          delegate_to: "{{ new }}"
        - name: "Move old data on {{ new }} aside"
          directory:
            path: /var/lib/etcd
            state: empty
            mode: "0700"
            unless_active: etcd
          delegate_to: "{{ new }}"
        - name: Take a snapshot before the addition
          etcd_snapshot:
            directory: /cm/shared/backup/etcd
        - name: "Add {{ new }} as a learner"
          etcdctl_member:
            name: "{{ new }}"
            peer_url: "{{ new_url }}"
            state: learner
        - name: Take a snapshot before BCM restarts the voters
          etcd_snapshot:
            directory: /cm/shared/backup/etcd
        - name: "Start etcd on {{ new }}"
          cmsh_overlay:
            overlays:
              - name: kube-default-etcd-learners
                clone_from: kube-default-etcd
                priority: 510
                all_head_nodes: false
                categories: []
                nodes: ["{{ new }}"]
                roles:
                  - name: Etcd::Host
                    options_present: [--initial-cluster-state=existing]
        - name: "Wait for etcd on {{ new }}"
          systemd_check:
            unit: etcd
            state: active
            stable_for: 10
          delegate_to: "{{ new }}"
          register: running
        - name: Wait for the voters
          etcd_health:
            timeout: 300
        - name: Wait for the learner
          wait_for_learner:
            peer_url: "{{ new_url }}"
        - name: "Move {{ new }} to the default overlay"
          cmsh_overlay:
            overlays:
              - name: kube-default-etcd-learners
                nodes_absent: ["{{ new }}"]
              - name: kube-default-etcd
                nodes_present: ["{{ new }}"]
        - name: "Wait for the restart on {{ new }}"
          systemd_check:
            unit: etcd
            state: active
            other_than_pid: "{{ running.main_pid }}"
            stable_for: 10
          delegate_to: "{{ new }}"
        - name: Wait for the learner again
          wait_for_learner:
            peer_url: "{{ new_url }}"
        - name: Check the cluster after the addition
          etcd_health:
            equal_hashes: true
    - name: Retire the old member
      block:
        - name: Check the cluster before the removal
          etcd_health:
            equal_hashes: true
        - name: "Move leadership away from {{ old }}"
          etcd_move_leader:
            away_from: "{{ old }}"
        - name: Take a snapshot before the removal
          etcd_snapshot:
            directory: /cm/shared/backup/etcd
        - name: "Stop etcd on {{ old }}"
          cmsh_overlay:
            overlays:
              - name: kube-default-etcd
                nodes_absent: ["{{ old }}"]
              - name: kube-default-etcd-learners
                nodes_absent: ["{{ old }}"]
        - name: "Wait until etcd has stopped on {{ old }}"
          systemd_check:
            unit: etcd
            state: inactive
            timeout: 120
          delegate_to: "{{ old }}"
        - name: "Remove {{ old }}"
          etcdctl_member:
            name: "{{ old }}"
            peer_url: "{{ old_url }}"
            state: absent
        - name: "Move old data on {{ old }} aside"
          directory:
            path: /var/lib/etcd
            state: empty
            mode: "0700"
            unless_active: etcd
          delegate_to: "{{ old }}"
        - name: Check the cluster after the removal
          etcd_health:
            equal_hashes: true
