# Checks that the members on the nodes in `node` serve after their start, in the same cluster as before.
- name: Verify
  block:
    - name: Wait until {{ item }} is healthy
      wait_for_member:
        name: "{{ item }}"
        stable_for: "{{ stable_for }}"
        timeout: "{{ start_timeout }}"
        # After a boot, etcd may start much later than sshd, and a kubelet takes its time too.
        tolerate_for: "{{ start_timeout if item in booted | default([]) or plan.local_api_servers else omit }}"
        data_dir: "{{ units.results[node.index(item)].data_dir | default(omit, true) if plan.to_join == [] else omit }}"
        via: "{{ groups.etcd | default([]) | union(node) }}"
      loop: "{{ node }}"
      register: waited
      # A member that founds a new cluster needs no others, but has a quorum only once it has elected itself.
      until: "'new-cluster' not in allowed_risks or check_mode or waited.healthy"
      retries: 10
      delay: 1
    - name: Find out whether {{ item }} answers
      ping:
      delegate_to: "{{ item }}"
      loop: "{{ [] if check_mode else waited.results[0].stopped }}"
      loop_control: { parallel: true }
      ignore_unreachable: true
      register: answers
    - name: Check that the nodes that are missing for a quorum answer
      vars: { silent: "{{ answers.results | select('unreachable') | map(attribute='item') | list }}" }
      assert:
        that: silent == []
        fail_msg: >-
          etcd runs on {{ node | join(', ') }}, but waits for a quorum, and there is no answer from
          {{ silent | join(', ') }}
        purpose: To see what to do
        next: status
      when: answers is not skipped
    - name: Check that there is a quorum
      assert:
        that: waited.results[0].healthy
        fail_msg: >-
          etcd runs on {{ node | join(', ') }}, but waits for a quorum, because it is stopped on
          {{ waited.results[0].stopped | join(', ') }}
        purpose: To start it there
        next: { playbook: start-member, inputs: { node: "{{ waited.results[0].stopped }}" } }
      when: not check_mode
    # A member that founds a cluster of its own is healthy too, and can keep the ID of the old one. A learner cannot
    # list the members, but has not founded a cluster either, or it would be a voter.
    - name: Check that {{ item }} is in the same cluster as before
      etcd_status: { via: ["{{ item }}"] }
      loop: "{{ node }}"
      when:
        - not check_mode and plan.members != [] and 'new-cluster' not in allowed_risks
        - waited.results[node.index(item)].role != 'learner'
      register: after
    - name: Check that {{ item.item }} knows the other members
      assert:
        that: item.cluster_id == plan.cluster_id and plan.peer_urls is subset(item.peer_urls)
        fail_msg: >-
          etcd on {{ item.item }} runs, but in a cluster of {{ item.member_names | sort | join(', ') }}, not with
          {{ plan.member_names | sort | join(', ') }}
        next: status
      loop: "{{ after.results | reject('skipped') | list }}"
      loop_control: { label: "{{ item.item }}" }
    - name: Check that the members are healthy and have the cluster's data
      etcd_postconditions:
        healthy: "{{ node }}"
        same_data: "{{ node }}"
        via: "{{ groups.etcd | default([]) | union(node) }}"
      when: not check_mode
