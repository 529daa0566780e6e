# Changes flags of etcd on all members, so that the change lasts. A scratch etcd checks the names and values first. Then
# one member after the other restarts with them, the leader last. If the run fails or is refused, all get their old
# options again. Null removes a flag. A member that is down comes first if the options may repair it. BCM keeps
# heartbeat-interval and election-timeout for the whole cluster, and restarts all members at once for them, which needs
# --allow restart-all.
#
#   quorate run set-options -e '{options: {snapshot-count: 10000, log-level: null}}'
#
# Flags for a member's name, directories, addresses, certificates or cluster are refused, and so is a quota that the
# database would exceed. A value may have letters, digits and `_ . : , / = @ + -`. Of options for TLS, URLs and log
# files, only the name and the form are checked, and nothing is tried beforehand if the unit starts a container. The TLS
# sections of a configuration file are not edited.
#
# BCM restarts all nodes of an overlay at once when its role changes. So the members move one at a time into
# `OVERLAY-new-options` and back, and the plan shows two restarts of each. The two timeouts take this way too if the
# role's options already have one of them. Null removes only what is among those options.
- name: Set options of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    options:
      type: object
      description: "The flags of etcd, without their dashes, and their values; null removes one"
    settle_timeout:
      type: number
      minimum: 1
      default: 120
      description: Timeout in seconds for a member to be healthy again
  common_params: [etcd_cluster, overlay, backup_dir, keep, stable_for, start_timeout]
  vars:
    shared_options: >-
      {{ options | dict2items | selectattr('key', 'in', site.cluster_options | default({})) | list | items2dict }}
  tasks:
    - name: Check the cluster
      block:
        - name: Check that options are given
          assert:
            that: options | length > 0
            fail_msg: >-
              `options` is empty. Give flags and their values, such as: -e '{options: {snapshot-count: 10000}}'
        - import_tasks: steps/read-site.yml
        - name: Read the members
          etcd_preconditions: { of: set-options, site: "{{ site }}" }
          register: plan
        - name: Check whether the options may repair {{ item }}
          etcd_options_check:
            options: "{{ options }}"
            role_options: "{{ site.options if site.traits.writes_settings else omit }}"
          delegate_to: "{{ item }}"
          loop: "{{ plan.unhealthy_nodes }}"
          ignore_unreachable: true
          register: down
        - name: Check that all voters are healthy
          etcd_health:
            known_alarms: "{{ plan.alarms }}"
            stable_for: "{{ stable_for }}"
            count_proven: true
            timeout: "{{ stable_for + 10 }}"
          when: down.results == [] or not down.results | map(attribute='may_repair', default=false) | min

    - include_tasks: platforms/{{ site.steps }}/set-cluster-options.yml
      when: site.traits.writes_settings and shared_options != {}

    - name: Note the options that the members get one at a time
      set_fact:
        member_options: "{{ options | dict2items | rejectattr('key', 'in', shared_options) | list | items2dict }}"

    - include_tasks: steps/set-options.yml
      when: member_options != {}
      vars:
        options: "{{ member_options }}"
        nodes: "{{ plan.unhealthy_nodes + plan.leader_last | reject('in', plan.unhealthy_nodes) | list }}"
        may_restart_all: "{{ 'restart-all' in allowed_risks }}"

    - name: Verify
      block:
        - name: Wait until all voters are healthy
          etcd_health:
            known_alarms: "{{ plan.alarms }}"
            stable_for: 2
            count_proven: true
            timeout: "{{ settle_timeout }}"
        - name: Report alarms
          debug: { msg: "{{ plan.alarm_advice }}" }
          when: plan.alarms != []

    - include_tasks: platforms/{{ site.steps }}/store-options.yml
      when: site.traits.stores_options
