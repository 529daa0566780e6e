# Adds one node as a member. A node that is already a voter is left as it is, and one that an earlier run left as a learner is completed.
# An even number of voters tolerates no more failures than the odd number below it, so it needs `-e even=true`.
#
#   quorate run add-member -e node=node003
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
        - import_tasks: steps/check-health.yml
          vars: { to_be_added: ["{{ node }}"] }
        - name: Check that {{ node }} can be added
          etcd_preconditions: { of: add-member, node: "{{ node }}", even: "{{ even }}", site: "{{ site }}" }
          register: plan
        - import_tasks: steps/check-nodes.yml

    - name: Take a snapshot
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
      when: node in plan.to_add

    - include_tasks: steps/clean-up.yml
      loop: "{{ plan.to_clean }}"
      loop_control: { loop_var: failed_attempt, label: "{{ failed_attempt.node }}" }
      vars: { node: "{{ failed_attempt.node }}" }

    - include_tasks: steps/give-role.yml
      loop: "{{ plan.to_settle }}"
      loop_control: { loop_var: node }

    - include_tasks: steps/add-member.yml
      when: node in plan.to_add

    - import_tasks: steps/list-all-members.yml

    - import_tasks: steps/update-api-servers.yml

    - import_tasks: steps/verify-members.yml
      vars: { voters: ["{{ node }}"] }
