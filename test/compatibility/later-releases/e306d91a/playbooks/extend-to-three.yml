# Extends an etcd cluster of one member to three, or any cluster to an odd number. Adds one member after the other. A node that is
# already a voter is left as it is, and one that an earlier run left as a learner is completed.
#
#   quorate run extend-to-three -e nodes=node001,node002,node003
#
# Its steps under BCM, with the sections of the vendor's article and their files:
#
#   1    check that the voters are healthy     steps/check-health.yml
#   4    take a snapshot                       extend-to-three.yml
#   6.1  move old data aside                   steps/set-data-aside.yml
#   6.2  add a learner                         steps/add-member.yml
#   6.3  start it in the overlay for learners  platforms/bcm/start-learner.yml
#   6.5  move it to the voters' overlay        platforms/bcm/finish-joining.yml
#   6.4  promote it                            steps/add-member.yml
#        update the API servers                steps/update-api-servers.yml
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
        - import_tasks: steps/check-health.yml
          vars: { to_be_added: "{{ nodes }}" }
        - name: Check that the nodes can be added
          etcd_preconditions: { of: extend-to-three, nodes: "{{ nodes }}", site: "{{ site }}" }
          register: plan
        - import_tasks: steps/check-nodes.yml

    # Section 4 of the vendor's article.
    - name: Take a snapshot
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
      when: plan.to_add != []

    - include_tasks: steps/clean-up.yml
      loop: "{{ plan.to_clean }}"
      loop_control: { loop_var: failed_attempt, label: "{{ failed_attempt.node }}" }
      vars: { node: "{{ failed_attempt.node }}" }

    - include_tasks: steps/add-member.yml
      loop: "{{ plan.to_add }}"
      loop_control: { loop_var: node }

    - import_tasks: steps/list-all-members.yml

    - import_tasks: steps/update-api-servers.yml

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
