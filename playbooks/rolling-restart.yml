# Restarts etcd on one member after the other, the leader last, after a snapshot. Each must be in sync and stable before
# the next one restarts, and the run stops at the first that does not come back. It can reboot the nodes instead, and
# run your own tasks on each node before its restart, such as an update of packages. These tasks run as a play on that
# node, whose name is also in the variable `node`. If they end with `meta: end_host`, the node is not restarted.
#
#   quorate run rolling-restart
#   quorate run rolling-restart -e reboot=true -e tasks=patch.yml
#
# Your tasks run after the leadership has left the node. Roles and modules are looked for beside their file, and
# `meta: end_play` fails the run. The machine on which quorate runs is rebooted last.
- name: Restart the members of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    nodes: { type: nodes, default: [], description: The nodes of the members to restart; all by default }
    reboot: { type: boolean, default: false, description: Whether to reboot each node instead of restarting only etcd }
    tasks: { type: string, default: "", description: A file of tasks to run on each node before it restarts }
    reboot_this_machine:
      description: Whether the machine on which quorate runs may be rebooted, which ends the run until it is resumed
      type: boolean
      default: false
    reboot_timeout:
      type: number
      minimum: 1
      default: 900
      description: Timeout in seconds for a node to be back from its reboot
    settle_timeout:
      type: number
      minimum: 1
      default: 120
      description: Timeout in seconds for a member to be healthy again
  common_params: [etcd_cluster, backup_dir, keep, stable_for, start_timeout]
  # The results have long names, so that the user's tasks do not replace them if this machine is one of the nodes.
  vars:
    this_machine: "{{ restart_checks.results | selectattr('is_this_machine') | map(attribute='item') | list }}"
    running_versions: "{{ restart_plan.members | items2dict(key_name='node', value_name='version') }}"
  tasks:
    - name: Check the cluster
      block:
        - name: Check the file of tasks
          assert:
            that: tasks | realpath is file
            fail_msg: "there is no file {{ tasks | realpath }}"
          when: tasks != ''
        - name: Read the members
          etcd_preconditions: { of: rolling-restart, nodes: "{{ nodes }}" }
          register: restart_plan
        - name: Check that all voters are healthy
          etcd_health:
            known_alarms: "{{ restart_plan.alarms }}"
            stable_for: "{{ stable_for }}"
            count_proven: true
            timeout: "{{ stable_for + 10 }}"
        - name: Check that {{ item }} would come back
          etcd_restart_check: { running: "{{ running_versions[item] }}", reboot: "{{ reboot }}" }
          delegate_to: "{{ item }}"
          loop: "{{ restart_plan.leader_last }}"
          register: restart_checks
        - name: Check that quorate does not reboot its own machine
          assert:
            that: this_machine == [] or reboot_this_machine
            fail_msg: >-
              quorate runs on {{ this_machine | join }}, so the reboot of that node ends this run. It would come last;
              when it is back, finish with: quorate resume. Or run quorate on another machine
            again_with: -e reboot_this_machine=true

    - name: Take a snapshot
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }

    - include_tasks: steps/maintain-node.yml
      loop: "{{ restart_plan.leader_last | reject('in', this_machine) | list + this_machine }}"
      loop_control: { loop_var: node }

    - name: Verify
      block:
        - name: Wait until all voters are healthy
          etcd_health:
            known_alarms: "{{ restart_plan.alarms }}"
            stable_for: 2
            count_proven: true
            timeout: "{{ settle_timeout }}"
        - name: Check that etcd was restarted on each node
          etcd_postconditions:
            restarted: >-
              {{ restart_checks.results | rejectattr('item', 'in', nodes_left_alone | default([]))
              | items2dict(key_name='item', value_name='process') }}
        - name: Report alarms
          debug: { msg: "{{ restart_plan.alarm_advice }}" }
          when: restart_plan.alarms != []
