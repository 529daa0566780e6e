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
    more_room: delete data that are not needed, or raise the quota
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

    - import_tasks: steps/verify-defragmentation.yml
