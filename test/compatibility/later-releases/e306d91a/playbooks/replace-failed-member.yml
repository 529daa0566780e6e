# Replaces a failed member. The dead member is removed first, because etcd refuses to add another while it counts. Then the replacement is
# added. By default that is the same node, with new hardware or an empty disk.
#
# The replacement must answer before anything is changed. If it will not be available soon, run remove-member now: the cluster is then
# healthy with one voter fewer, until you add the replacement.
#
#   quorate run replace-failed-member -e node=node003
#
# Its steps under BCM, with the sections of the vendor's article and their files:
#
#   5.1  take the node out of the overlay      platforms/bcm/stop-member.yml
#   5.2  remove its member                     steps/remove-member.yml
#   6.1  move old data aside                   steps/set-data-aside.yml
#   6.2  add a learner                         steps/add-member.yml
#   6.3  start it in the overlay for learners  platforms/bcm/start-learner.yml
#   6.5  move it to the voters' overlay        platforms/bcm/finish-joining.yml
#   6.4  promote it                            steps/add-member.yml
#        update the API servers                steps/update-api-servers.yml
#        verify the members                    steps/verify-members.yml
- name: Replace a failed member of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node: { type: node, description: The node of the failed member }
    replacement: { type: node, default: "{{ node }}", description: The node that takes its place }
    despite_data:
      description: Replace the member even if its data is intact and it may only need to be started
      type: boolean
      default: false
  common_params: [overlay, learners_overlay, etcd_cluster, spool, config_dir, api_manifests, backup_dir, keep,
    stable_for, start_timeout, stall_timeout, stop_timeout, settle_timeout, join_config]
  tasks:
    # A removal cannot be undone, so everything that the replacement needs is checked before it.
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Find out whether {{ node }} only needs to be started
          etcd_node_check: { data_dir: "{{ site.data_dirs[node] }}", peer_url: "{{ site.peer_urls[node] }}" }
          delegate_to: "{{ node }}"
          ignore_unreachable: true
          failed_when: false
          register: failed_node
        - name: Check that {{ node }} can be replaced
          etcd_preconditions:
            of: replace-failed-member
            node: "{{ node }}"
            replacement: "{{ replacement }}"
            despite_data: "{{ despite_data }}"
            startable: "{{ failed_node.startable | default(false) }}"
            site: "{{ site }}"
            repeated: "{{ repeated_run }}"
          register: plan
        - import_tasks: steps/check-nodes.yml

    - include_tasks: steps/clean-up.yml
      loop: "{{ plan.to_clean }}"
      loop_control: { loop_var: failed_attempt, label: "{{ failed_attempt.node }}" }
      vars: { node: "{{ failed_attempt.node }}" }

    - include_tasks: steps/remove-member.yml
      when: node in plan.to_remove

    - name: Add {{ replacement }}
      block:
        - name: Wait until the remaining voters are healthy
          etcd_health: { stable_for: "{{ stable_for }}", count_proven: true, timeout: "{{ settle_timeout }}" }
        - include_tasks: steps/give-role.yml
          loop: "{{ plan.to_settle }}"
          loop_control: { loop_var: node }
        - include_tasks: steps/add-member.yml
          vars: { node: "{{ replacement }}" }
      when: replacement in plan.to_add

    - import_tasks: steps/list-all-members.yml

    - import_tasks: steps/update-api-servers.yml

    - import_tasks: steps/verify-members.yml
      vars: { voters: ["{{ replacement }}"] }
