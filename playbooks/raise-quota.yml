# Raises the database quota of an etcd cluster (--quota-backend-bytes) when the data itself fills it, and clears the NOSPACE alarm. BCM
# restarts all members at once for this, so etcd is unavailable for some seconds. If old history fills the database, run defragment instead.
#
#   quorate run raise-quota
- name: Raise the quota of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    gib: { type: integer, minimum: 2, maximum: 8, default: 8, description: The new quota in GiB; etcd supports at most 8 }
    settle_timeout: { type: number, minimum: 1, default: 120, description: Timeout in seconds for the members to be healthy again }
  common_params: [etcd_cluster, overlay, backup_dir]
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

    - name: Raise the quota to {{ gib }} GiB
      when: lowest_quota < quota
      block:
        - name: Take a snapshot
          etcd_snapshot: { directory: "{{ backup_dir }}" }
        - include_tasks: platforms/{{ site.steps }}/set-quota.yml
        - name: Wait until all members have the new quota
          etcd_space:
          register: raised
          until: check_mode or raised.members | selectattr('quota', '>=', quota) | list | length == before.members | length
          retries: "{{ settle_timeout | int }}"
          delay: 1

    - name: Verify
      block:
        - name: Clear the NOSPACE alarm
          etcd_disarm:
        - name: Wait until all voters are healthy
          etcd_health: { stable_for: 2, timeout: "{{ settle_timeout }}" }
        - name: Measure the databases again
          etcd_space:
          register: after
        - name: Show the space afterwards
          debug: { msg: "{{ after.summary }}; before: {{ before.summary }}" }
          when: after.summary != before.summary
