# Moves leadership to another voter, for example before you work on the leader's node. Name the new leader, or the node
# that must not lead.
#
#   quorate run move-leader -e away_from=node001
- name: Move the leadership of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    to:
      type: node
      unlisted: true
      default: null
      description: "The node of the new leader; by default, any healthy voter except `away_from`"
    away_from: { type: node, unlisted: true, default: null, description: The node that must not lead }
  common_params: [etcd_cluster, settle_timeout]
  tasks:
    - name: Check the cluster
      etcd_preconditions:
        of: move-leader
        to: "{{ to | default('', true) }}"
        away_from: "{{ away_from | default('', true) }}"
      register: plan

    - name: Move leadership
      etcd_move_leader: { to: "{{ to | default(omit, true) }}", away_from: "{{ away_from | default(omit, true) }}" }
      register: moved

    - name: Verify
      block:
        - name: Wait until all voters follow the new leader
          etcd_health:
            known_alarms: "{{ plan.alarms }}"
            stable_for: 1
            timeout: "{{ settle_timeout }}"
          when: plan.all_healthy
        - name: Check that the leader is as requested
          etcd_postconditions:
            leader: "{{ to | default(omit, true) }}"
            not_leader: "{{ away_from | default(omit, true) }}"
        - name: Show the new leader
          debug: { msg: "{{ moved.leader }} is the leader" }
        - name: Report alarms
          debug: { msg: "{{ plan.alarm_advice }}" }
          when: plan.alarms != []
