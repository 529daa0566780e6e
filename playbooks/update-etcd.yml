# Has the members of an etcd cluster run the version of etcd that is installed on their nodes: one member after the
# other, the leader last, after a snapshot. Refuses updates that etcd does not support: to an older version, or past a
# minor version.
#
# Install the new version on the nodes first; BCM brings it in its package cm-etcd. A running etcd keeps its version
# until it is restarted, which this playbook does. docs/maintenance.md has the commands.
#
#   quorate run update-etcd
#
# The cluster must be healthy, and all nodes must have the same package. An update to 3.6 needs at least 3.5.32 and no
# data of the v2 API, and one to 3.7 must go from at least 3.6.11 to at least 3.7.4. You can go back only while a member
# still runs the former minor version.
#
# The new program must accept the members' flags, but a value that etcd rejects only later, such as `--logger=capnslog`,
# is not found. While several members go from 3.4 to 3.5, etcd's own authentication must be off.
- name: Update the members of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    settle_timeout:
      type: number
      minimum: 1
      default: 120
      description: Timeout in seconds for a member to be healthy again
  common_params: [etcd_cluster, backup_dir, keep, stable_for, start_timeout]
  vars:
    outdated: "{{ found.results | selectattr('differs') | map(attribute='item.node') | list }}"
    versions: "{{ found.results | map(attribute='installed') | unique | list }}"
  tasks:
    - name: Check the cluster
      block:
        - name: Check that quorate can update this cluster
          etcd_preconditions: { of: update-etcd }
        - name: Check that all voters are healthy
          etcd_health: { min_version: "3.3", stable_for: "{{ stable_for }}", timeout: "{{ settle_timeout }}" }
        - name: Read the running versions
          etcd_preconditions: { of: update-etcd }
          register: plan
        - name: Read the version that is installed on {{ item.node }}
          etcd_version: { running: "{{ item.version }}" }
          delegate_to: "{{ item.node }}"
          loop: "{{ plan.members }}"
          loop_control: { label: "{{ item.node }}" }
          check_mode: false
          register: found
        - name: Show the versions
          debug:
            msg: >-
              {{ item.item.node }} runs {{ item.item.version }}; {{ item.installed if item.differs else 'the same' }} is
              installed
          loop: "{{ found.results }}"
          loop_control: { label: "{{ item.item.node }}" }
        - name: Check that the same version is installed everywhere
          assert:
            that: versions | length == 1
            fail_msg: >-
              different versions are installed: {{ versions | join(', ') }}. To get the same one everywhere,
              {{ plan.install_hint }}
            next: { shell: "{{ plan.install_command }}" }
            purpose: To update the nodes from their image
        - name: Check that the members can be updated to that version
          assert: { that: item.problem == '', fail_msg: "{{ item.item.node }}: {{ item.problem }}" }
          loop: "{{ found.results | unique(attribute='problem') | list }}"
          loop_control: { label: "{{ item.item.node }}" }
        - name: Warn about known defects of that version
          debug: { msg: "{{ item }}" }
          loop: "{{ found.results | map(attribute='warnings') | flatten | unique | list }}"
        - name: Show how to get a newer version
          debug:
            msg: all members run the installed version. To get a newer one, {{ plan.install_hint }}
            next: { shell: "{{ plan.install_command }}" }
          when: outdated == []

    - name: Take a snapshot
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
      when: outdated != []

    - include_tasks: steps/update-member.yml
      loop: "{{ plan.leader_last | select('in', outdated) | list }}"
      loop_control: { loop_var: node }

    - name: Verify
      block:
        - name: Check that every member runs {{ versions[0] }}
          etcd_postconditions: { version: "{{ versions[0] }}" }
