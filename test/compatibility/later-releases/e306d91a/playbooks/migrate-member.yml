# Moves a membership to another node. The new member is added and verified first. Then the old member hands over leadership and is
# removed, so the cluster never tolerates fewer failures than before. This also works for the only member of a cluster. With two members,
# both must be healthy.
#
#   quorate run migrate-member -e from=node003 -e to=node004
#
# Its steps under BCM, with the sections of the vendor's article and their files:
#
#   1    check that the voters are healthy     steps/check-health.yml
#   4    take a snapshot                       migrate-member.yml
#   6.1  move old data aside                   steps/set-data-aside.yml
#   6.2  add a learner                         steps/add-member.yml
#   6.3  start it in the overlay for learners  platforms/bcm/start-learner.yml
#   6.5  move it to the voters' overlay        platforms/bcm/finish-joining.yml
#   6.4  promote it                            steps/add-member.yml
#   5.1  take the node out of the overlay      platforms/bcm/stop-member.yml
#   5.2  remove its member                     steps/remove-member.yml
#        update the API servers                steps/update-api-servers.yml
#        verify the members                    steps/verify-members.yml
- name: Migrate a member of an etcd cluster to another node
  hosts: headnode
  expect_hosts: 1
  params:
    from: { type: node, description: The node of the current member }
    to: { type: node, description: The node that takes its place }
  common_params: [overlay, learners_overlay, etcd_cluster, spool, config_dir, api_manifests, backup_dir, keep,
    stable_for, start_timeout, stall_timeout, stop_timeout, settle_timeout, join_config]
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that {{ from }} can move to {{ to }}
          etcd_preconditions: { of: migrate-member, from: "{{ from }}", to: "{{ to }}", site: "{{ site }}", repeated: "{{ repeated_run }}" }
          register: plan
        - import_tasks: steps/check-health.yml
          vars: { to_be_added: ["{{ to }}"] }
          when: not plan.has_stopped_voter
        - import_tasks: steps/check-nodes.yml

    # Section 4 of the vendor's article.
    - name: Take a snapshot
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
      when: to in plan.to_add

    - include_tasks: steps/clean-up.yml
      loop: "{{ plan.to_clean }}"
      loop_control: { loop_var: failed_attempt, label: "{{ failed_attempt.node }}" }
      vars: { node: "{{ failed_attempt.node }}" }

    - include_tasks: steps/give-role.yml
      loop: "{{ plan.to_settle }}"
      loop_control: { loop_var: node }

    - include_tasks: steps/add-member.yml
      vars: { node: "{{ to }}" }
      when: to in plan.to_add

    # An API server that lists only the old member would lose access to etcd when that member is removed.
    - import_tasks: steps/update-api-servers.yml

    - name: Hand over to {{ to }}
      block:
        - name: Move leadership away from {{ from }}
          etcd_move_leader: { away_from: "{{ from }}" }
        - name: Wait until {{ to }} holds the same data as the others
          etcd_health: { learners: 0, equal_hashes: true, stable_for: "{{ stable_for }}", timeout: "{{ settle_timeout }}" }
          when: not plan.has_stopped_voter
        - name: Check that {{ to }} is a regular voter
          etcd_postconditions: { voters: ["{{ to }}"], site: "{{ site }}" }

    - include_tasks: steps/remove-member.yml
      vars: { node: "{{ from }}" }

    - import_tasks: steps/list-all-members.yml

    - import_tasks: steps/update-api-servers.yml

    - import_tasks: steps/verify-members.yml
      vars: { voters: ["{{ to }}"], watch_for: 2 }
