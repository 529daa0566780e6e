# Adds `node` as a learner, and promotes it last. All restarts of its etcd come before the promotion: restarting a learner is harmless, but
# restarting one of two voters stops all writes. Every step checks the current state first, so a partial addition is completed.
- name: Add {{ node }}
  vars:
    peer_url: "{{ site.peer_urls[node] }}"
  block:
    - name: Read the members
      etcd_status:
      register: seen

    - include_tasks: set-data-aside.yml
      vars: { cluster_id: "{{ seen.cluster_id }}" }
      when: node not in seen.member_nodes and peer_url not in seen.peer_urls

    - include_tasks: platforms/{{ site.steps }}/prepare-node.yml
      when: node not in seen.voter_nodes

    # Section 6.2.
    - name: Add {{ node }} as a learner
      etcdctl_member:
        name: "{{ node }}"
        peer_url: "{{ peer_url }}"
        other_peer_urls: "{{ site.all_peer_urls[node] | difference([peer_url]) }}"
        state: learner
      register: added

    # `started` stays true once the member has joined.
    - include_tasks: platforms/{{ site.steps }}/start-learner.yml
      vars: { db_size: "{{ seen.members | map(attribute='db_size') | max }}" }
      when: not added.started

    # If the platform restarts a new learner again, the check that it stays in sync comes after that restart.
    - name: Wait until {{ node }} is in sync
      wait_for_learner:
        peer_url: "{{ peer_url }}"
        data_dir: "{{ site.data_dirs[node] }}"
        stall: "{{ stall_timeout }}"
        timeout: 0
        polls: "{{ 1 if site.traits.restarts_learners and not added.started else 3 }}"

    - include_tasks: platforms/{{ site.steps }}/finish-joining.yml
      vars: { had_started: "{{ added.started }}" }

    # Section 6.4. The article promotes before 6.5, whose restart then costs a voter.
    - name: Promote {{ node }}
      etcdctl_member: { name: "{{ node }}", peer_url: "{{ peer_url }}", state: voter }
      register: promoted

    # A brief check is enough, because the next addition or the final verification observes the cluster for longer.
    - name: Wait until all voters are healthy
      etcd_health: { stable_for: 0, timeout: "{{ settle_timeout }}" }
      when: promoted is changed

    - import_tasks: wait-for-restarted-api-servers.yml

    - import_tasks: inherit-schedule.yml
      vars: { heirs: ["{{ node }}"], holders: "{{ seen.voter_nodes }}" }
