# Changes flags of etcd on all members, so that the change lasts. A scratch etcd checks the names and values first. Then one member after
# the other restarts with them, the leader last. If one does not come back, all get their old options again. Null removes a flag.
#
#   quorate run set-options -e '{options: {snapshot-count: 10000, log-level: null}}'
- name: Set options of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    options: { type: object, description: "The flags of etcd, without their dashes, and their values; null removes one" }
    settle_timeout: { type: number, minimum: 1, default: 120, description: Timeout in seconds for a member to be healthy again }
  common_params: [etcd_cluster, overlay, backup_dir, keep, stable_for]
  tasks:
    - name: Check the cluster
      block:
        - name: Check that options are given
          assert:
            that: options | length > 0
            fail_msg: "`options` is empty. Give flags and their values, such as: -e '{options: {snapshot-count: 10000}}'"
        - import_tasks: steps/read-site.yml
        - name: Read the members
          etcd_preconditions: { of: set-options, site: "{{ site }}" }
          register: plan
        - name: Check that all voters are healthy
          etcd_health: { known_alarms: "{{ plan.alarms }}", stable_for: "{{ stable_for }}", count_proven: true, timeout: "{{ stable_for + 10 }}" }

    - import_tasks: steps/set-options.yml
      vars:
        nodes: "{{ plan.leader_last }}"
        may_restart_all: "{{ 'restart-all' in allowed_risks }}"

    - include_tasks: platforms/{{ site.steps }}/store-options.yml
      when: site.traits.stores_options

    - name: Verify
      block:
        - name: Wait until all voters are healthy
          etcd_health: { known_alarms: "{{ plan.alarms }}", stable_for: 2, count_proven: true, timeout: "{{ settle_timeout }}" }
        - name: Report alarms
          debug: { msg: "{{ plan.alarm_advice }}" }
          when: plan.alarms != []
