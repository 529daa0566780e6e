# Extends an etcd cluster of one member to three, or any cluster to an odd number. Adds one member after the other. A
# node that is already a voter is left as it is, and one that an earlier run left as a learner is completed.
#
#   quorate run extend-to-three -e nodes=node001,node002,node003

# The numbers are sections of the vendor's article. etcd_preconditions looks each node up in a table of states, and
# returns the steps that it still needs as `plan.node_steps`. The included files carry out those steps by their names.
# docs/article has the article's procedures as short playbooks that call the same modules directly. In the source,
# test/playbooks/traces/extend-to-three.txt shows the whole job: each task in its order, with its real commands.
- name: Extend an etcd cluster to an odd number of members
  hosts: headnode
  expect_hosts: 1
  params:
    nodes: { type: nodes, minItems: 1, description: "All nodes of the extended cluster, including the current members" }
  common_params: [overlay, learners_overlay, etcd_cluster, spool, config_dir, api_manifests, backup_dir, keep,
    stable_for, start_timeout, stall_timeout, stop_timeout, settle_timeout, join_config]
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        # Section 1 of the vendor's article.
        - name: Check that all voters are healthy
          etcd_health:
            may_be_unstarted: "{{ nodes }}"
            stable_for: "{{ stable_for }}"
            count_proven: true
            timeout: "{{ stable_for + 10 }}"
        - name: Check that the nodes can be added
          etcd_preconditions: { of: extend-to-three, nodes: "{{ nodes }}", site: "{{ site }}" }
          register: plan
        - import_tasks: steps/check-nodes.yml

    # Section 4 of the vendor's article.
    - name: Take a snapshot
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
      when: plan.to_add != []

    # Clears what a wrong attempt has left: cmsh_overlay stops its etcd (5.1), and etcdctl_member removes its member
    # (5.2). Its data are moved aside.
    - include_tasks: steps/remove-member.yml
      loop: "{{ plan.to_free }}"
      loop_control: { loop_var: node }
      vars: { steps: "{{ plan.node_steps[node] }}" }

    # Moves old data aside (6.1). etcdctl_member adds a learner (6.2). cmsh_overlay starts it (6.3) and moves it to the
    # voters' overlay (6.5), and each time systemd_check and wait_for_learner wait for it. Then etcdctl_member promotes
    # it (6.4).
    - include_tasks: steps/add-member.yml
      loop: "{{ plan.to_finish }}"
      loop_control: { loop_var: node }
      vars: { steps: "{{ plan.node_steps[node] }}" }

    # api_server_members gives the API servers of Kubernetes the new list of members.
    - include_tasks: platforms/{{ site.steps }}/update-member-lists.yml
      vars: { new_voters: "{{ nodes }}" }

    - name: Verify
      block:
        - name: Wait until all voters are healthy and hold the same data
          etcd_health:
            voters: "{{ nodes | length }}"
            learners: 0
            equal_hashes: true
            stable_for: "{{ stable_for }}"
            count_proven: true
            timeout: "{{ settle_timeout }}"
        - name: Check that exactly these nodes are voters
          etcd_postconditions: { voters: "{{ nodes }}", settled: true, site: "{{ site }}" }
