# Adds one node as a member. A node that is already a voter is left as it is, and one that an earlier run left as a
# learner is completed. An even number of voters tolerates no more failures than the odd number below it, so it needs
# `-e even=true`.
#
#   quorate run add-member -e node=node003
#
# The new member gets the voters' quota, request limits, timeouts and `--enable-v2`. Under systemd and kubeadm, the
# voters must agree in these first, and the run prints the `set-options` command for one that differs. Under BCM, it
# also moves any voter that was left in the learners' overlay to the voters' overlay.
#
# From etcd 3.5.28 on, quorate cannot promote a learner that has `--listen-client-http-urls` if the cluster has a
# password.
- name: Add a member to an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node: { type: node, description: The node to add as a member }
    even: { type: boolean, default: false, description: Allow an even number of voters }
  common_params: [overlay, learners_overlay, etcd_cluster, spool, config_dir, api_manifests, backup_dir, keep,
    stable_for, start_timeout, stall_timeout, stop_timeout, settle_timeout, join_config]
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        # Section 1 of the vendor's article.
        - name: Check that all voters are healthy
          etcd_health:
            may_be_unstarted: ["{{ node }}"]
            stable_for: "{{ stable_for }}"
            count_proven: true
            timeout: "{{ stable_for + 10 }}"
        - name: Check that {{ node }} can be added
          etcd_preconditions: { of: add-member, node: "{{ node }}", even: "{{ even }}", site: "{{ site }}" }
          register: plan
        - import_tasks: steps/check-nodes.yml

    - name: Take a snapshot
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
      when: node in plan.to_add

    # Stops what a wrong attempt has left (5.1 and 5.2), and moves its data aside.
    - include_tasks: steps/remove-member.yml
      loop: "{{ plan.to_free }}"
      loop_control: { loop_var: node }
      vars: { steps: "{{ plan.node_steps[node] }}" }

    # Moves old data aside (6.1), adds a learner (6.2), starts it (6.3), moves it to the voters' overlay (6.5), and
    # promotes it (6.4).
    - include_tasks: steps/add-member.yml
      loop: "{{ plan.to_finish }}"
      loop_control: { loop_var: node }
      vars: { steps: "{{ plan.node_steps[node] }}" }

    - include_tasks: platforms/{{ site.steps }}/update-member-lists.yml
      vars: { new_voters: ["{{ node }}"] }

    - name: Verify
      block:
        - name: Wait until all voters are healthy and hold the same data
          etcd_health:
            learners: 0
            equal_hashes: true
            stable_for: "{{ stable_for }}"
            count_proven: true
            timeout: "{{ settle_timeout }}"
        - name: Check that the members are as requested
          etcd_postconditions: { voters: ["{{ node }}"], gone: "{{ plan.gone }}", site: "{{ site }}" }
