# Raises the database quota of an etcd cluster (--quota-backend-bytes) when the data alone fill it, and clears the
# NOSPACE alarm. The members restart as in set-options. If old history fills the database, run defragment instead.
#
#   quorate run raise-quota
- name: Raise the quota of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    gib:
      type: integer
      minimum: 2
      maximum: 8
      default: 8
      description: The new quota in GiB; etcd supports at most 8
    settle_timeout:
      type: number
      minimum: 1
      default: 120
      description: Timeout in seconds for the members to be healthy again
  common_params: [etcd_cluster, overlay, backup_dir, keep, stable_for, start_timeout]
  vars:
    quota: "{{ gib * 1024 * 1024 * 1024 }}"
    lowest_quota: "{{ before.members | map(attribute='quota') | min }}"
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that there is a quorum
          etcd_preconditions: { of: raise-quota, site: "{{ site }}" }
          register: plan
        - import_tasks: steps/measure-space.yml
        - name: Check that the new quota is not lower
          assert:
            that: lowest_quota <= quota
            fail_msg: "the quota is already at least {{ gib }} GiB: {{ before.summary }}"

    # Even if all members already run with the quota, the platform may still have to store it permanently.
    - import_tasks: steps/set-options.yml
      when: lowest_quota < quota or site.other_role_nodes != []
      vars:
        options: { quota-backend-bytes: "{{ quota }}" }
        # A platform that manages the members' settings also updates a member that is down.
        nodes: >-
          {{ plan.leader_last | reject('in', plan.unhealthy_nodes if site.traits.writes_settings else []) | list }}
        may_restart_all: true

    - meta: clear_undo

    - name: Verify
      block:
        - name: Clear the NOSPACE alarm
          etcd_disarm:
        - name: Wait until all voters are healthy
          etcd_health: { stable_for: 2, timeout: "{{ settle_timeout }}" }
        # The platform may keep its configuration in etcd, which takes no writes under the alarm.
        - include_tasks: platforms/{{ site.steps }}/store-options.yml
          vars: { options: { quota-backend-bytes: "{{ quota }}" } }
          when: site.traits.stores_options
        - name: Measure the databases again
          etcd_space:
          register: after
        - name: Check that all members have the new quota
          assert:
            that: check_mode or after.members | selectattr('quota', '<', quota) | list == []
            fail_msg: "not all members report a quota of {{ gib }} GiB: {{ after.summary }}"
        - name: Show the space afterwards
          debug: { msg: "{{ after.summary }}; before: {{ before.summary }}" }
          when: after.summary != before.summary
