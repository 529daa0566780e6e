# Makes `node` a voter as in section 6 of the vendor's article, with the `steps` that it still needs. All restarts of
# its etcd come before the promotion, because restarting a learner is harmless, but restarting one of two voters stops
# all writes.
- name: "{{ 'Add ' ~ node if 'promote' in steps else 'Give ' ~ node ~ ' the role of the members' }}"
  vars:
    peer_url: "{{ site.peer_urls[node] }}"
  block:
    # Moves old data aside (6.1), unless that was done when etcd was stopped on the node.
    - include_tasks: remove-member.yml
      when: node in plan.unlisted

    - include_tasks: platforms/{{ site.steps }}/prepare-node.yml
      when: "'promote' in steps"

    # Section 6.2.
    - name: Add {{ node }} as a learner
      etcdctl_member:
        name: "{{ node }}"
        peer_url: "{{ peer_url }}"
        other_peer_urls: "{{ site.all_peer_urls[node] | difference([peer_url]) }}"
        state: learner
      when: "'add' in steps"

    # The steps `join` (6.3) and `give-role` (6.5).
    - include_tasks: platforms/{{ site.steps }}/join.yml

    # Section 6.4. The article promotes before 6.5, whose restart then costs a voter.
    - when: "'promote' in steps"
      block:
        - name: Wait until {{ node }} is in sync
          wait_for_learner:
            peer_url: "{{ peer_url }}"
            data_dir: "{{ site.data_dirs[node] }}"
            stall: "{{ stall_timeout }}"
            timeout: 0
            polls: "{{ polls }}"
          # If the platform has restarted the new learner, join.yml has just watched it stay in sync.
          vars: { polls: "{{ 1 if site.traits.restarts_learners and 'join' in steps else 3 }}" }
        - name: Promote {{ node }}
          etcdctl_member: { name: "{{ node }}", peer_url: "{{ peer_url }}", state: voter }
        # A brief check is enough, because the next addition or the final verification observes the cluster for longer.
        - name: Wait until all voters are healthy
          etcd_health: { stable_for: 0, timeout: "{{ settle_timeout }}" }
