# Frees space in the databases of an etcd cluster: takes a snapshot, compacts the history of the keys, defragments one
# member after the other, the leader last, and clears the NOSPACE alarm, during which etcd accepts no writes. Changes
# nothing if there is neither history nor unused space. With min_gain, it changes nothing unless a file has that much
# unused space or is too full.
#
#   quorate run defragment
- name: Free space in the databases of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    full_at:
      description: The percentage of its quota from which a database counts as too full
      type: integer
      minimum: 1
      maximum: 100
      default: 80
    min_gain:
      description: >-
        Leave out members with less than this percentage of unused space in their file, unless a database is too full.
        The history does not count as unused
      type: integer
      minimum: 0
      maximum: 100
      default: 0
  common_params: [etcd_cluster, backup_dir, keep, stable_for, settle_timeout]
  vars:
    is_full: "{{ before.nospace or before.percent >= full_at }}"
    worthwhile: >-
      {{ before.members if is_full else before.members | selectattr('unused_percent', '>=', min_gain) | list }}
    # etcd does not report how much space the history takes, so only deleting it shows the gain.
    frees_history: "{{ before.history and (min_gain == 0 or is_full) }}"
    needs_defragmenting: "{{ worthwhile != [] and (before.nospace or before.fragmented or compacted is changed) }}"
    more_room: delete data that is not needed, or raise the quota
  tasks:
    - name: Check the cluster
      block:
        - name: Check that there is a quorum
          etcd_preconditions: { of: defragment }
        - import_tasks: steps/measure-space.yml

    # The compaction cannot be undone; the snapshot still has the history.
    - name: Compact the history
      when: is_full or frees_history or (before.fragmented and worthwhile != [])
      block:
        - name: Take a snapshot
          etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
        - name: Compact the history of the keys
          etcd_compact: { history: "{{ 0 if frees_history or before.nospace or before.percent >= 100 else 10 }}" }
          register: compacted

    # In check mode, the module only reports whether defragmentation could begin.
    - name: Check the disks
      block:
        - name: Check that {{ item.name }} has room for a second copy
          etcd_defragment: { member: "{{ item.name }}", always: true }
          loop: "{{ worthwhile }}"
          loop_control: { label: "{{ item.name }}" }
          check_mode: true
          changed_when: false
      when: needs_defragmenting

    - include_tasks: steps/defragment-member.yml
      loop: "{{ worthwhile | map(attribute='name') | list }}"
      loop_control: { loop_var: member }
      when: needs_defragmenting

    - name: Verify
      block:
        - name: Measure the databases again
          etcd_space:
          register: after
        - name: Clear the NOSPACE alarm
          etcd_disarm:
          when: check_mode or after.percent < 100
        - name: Show the space afterwards
          debug: { msg: "{{ after.summary }}; before: {{ before.summary }}" }
          when: after.summary != before.summary
        - name: Check that etcd accepts writes
          assert:
            that: check_mode or after.percent < 100
            fail_msg: "the data alone fills the quota: {{ more_room }}"
            next: { playbook: raise-quota }
        - name: Check that every member has freed its unused space
          etcd_postconditions:
            defragmented: >-
              {{ worthwhile | items2dict(key_name='name', value_name='size') if needs_defragmenting else {} }}
            cleared_alarm: NOSPACE
        - name: Report that there is nothing to free
          debug:
            msg: >-
              a defragmentation would free less than {{ [min_gain, 10] | max }} % of any database, so there is nothing
              to do
          when: not needs_defragmenting and not before.history
        - name: Report that min_gain leaves out all members
          debug:
            msg: >-
              less than {{ [min_gain, 10] | max }} % of each file is unused, so min_gain leaves out all members. Old
              values of keys do not count as unused; to delete them
            next: { playbook: compact }
          when: not needs_defragmenting and before.history
        - name: Warn if the quota is too small for the data
          debug:
            msg: "the data alone takes {{ after.percent }} % of the quota: {{ more_room }}"
            next: { playbook: raise-quota }
          when: after.percent >= full_at
