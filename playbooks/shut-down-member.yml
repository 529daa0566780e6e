# Shuts the node of a member down, for example to change its hardware. The member stays in the cluster, and under BCM
# the node keeps its role, so no other member restarts and the next boot keeps its data. All voters must be healthy, and
# there must be three or more. `status` then says who has shut it down, and shows the `--note`. Bring it back with
# start-member.
#
#   quorate run shut-down-member -e node=node003 --note "new DIMM"
#
# Nothing is drained: move the node's other work away first, as docs/maintenance.md shows. The plan names an API server
# of Kubernetes on the node. quorate does not shut down the machine on which it runs.
- name: Shut down the node of a member
  hosts: headnode
  expect_hosts: 1
  lowers_fault_tolerance: true
  params:
    node: { type: node, description: The node to shut down }
    shutdown_timeout: { type: number, minimum: 1, default: 600, description: Timeout in seconds for the node to be off }
  common_params: [etcd_cluster, backup_dir, keep, stable_for]
  vars:
    others: "{{ plan.voter_nodes | difference([node]) }}"
  tasks:
    - name: Check the cluster
      block:
        - name: Check that the cluster can spare {{ node }}
          etcd_preconditions: { of: shut-down-member, node: "{{ node }}" }
          register: plan
        - name: Check that the member on {{ node }} is healthy
          assert:
            that: node not in plan.unhealthy_nodes or node in plan.shut_down
            fail_msg: "the member on {{ node }} is down already, so nothing shows that it would come back"
            purpose: To see why
            next: status
        - when: node not in plan.unhealthy_nodes
          block:
            - name: Check that all voters are healthy
              etcd_health:
                known_alarms: "{{ plan.alarms }}"
                stable_for: "{{ stable_for }}"
                count_proven: true
                timeout: "{{ stable_for + 10 }}"
            - name: Check that {{ node }} would come back
              etcd_restart_check:
                running: "{{ plan.members | selectattr('node', 'eq', node) | map(attribute='version') | first }}"
                reboot: true
              delegate_to: "{{ node }}"
              register: outlook
            - name: Check that quorate runs on another machine
              assert:
                that: not outlook.is_this_machine
                fail_msg: "quorate runs on {{ node }}, so it could not check the cluster afterwards. Run it elsewhere"
            - name: Look for an API server on {{ node }}
              api_server_status: { hosts: ["{{ node }}"], readiness: false }
              register: api

    - name: Shut down {{ node }}
      block:
        - when: node not in plan.unhealthy_nodes
          block:
            - name: Take a snapshot
              etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}", not_from: "{{ node }}" }
            - name: Move leadership away from {{ node }}
              etcd_move_leader: { away_from: "{{ node }}" }
            - name: Announce that the API server stops
              debug: { msg: "the API server of Kubernetes on {{ node }} stops too", in_plan: true, at_step: true }
              when: api.servers | selectattr('running') | list != []
        - name: Shut down {{ node }}
          etcd_node_power: { node: "{{ node }}", state: "off", timeout: "{{ shutdown_timeout }}" }

    - name: Verify
      block:
        - name: Check that the other voters are healthy
          etcd_postconditions: { healthy: "{{ others }}" }
        - name: Say how to bring {{ node }} back
          debug:
            msg: "{{ node }} is shut down. After the repair"
            next: { playbook: start-member, inputs: { node: "{{ node }}" } }
