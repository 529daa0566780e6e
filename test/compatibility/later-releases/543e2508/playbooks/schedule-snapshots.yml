# Has the head nodes take a snapshot of an etcd cluster regularly, verify it and delete older ones. The first is taken at once. Of two head
# nodes, the active one does it. `quorate status` shows the last one, and says if one failed or is missing.
#
#   quorate run schedule-snapshots -e every=12
#
# To end this again; the snapshots stay:
#
#   quorate run schedule-snapshots -e every=never
#
# Snapshots are taken without quorate: by a systemd timer, a service and a shell script, on the head nodes only.
- name: Schedule snapshots of an etcd cluster
  hosts: headnode,passive_headnode
  params:
    every:
      description: The hours between two snapshots, counted from midnight; `never` ends the schedule
      type: string
      enum: ["1", "2", "3", "4", "6", "8", "12", "24", never]
      default: "6"
    keep:
      description: How many of the newest scheduled snapshots to keep
      type: integer
      minimum: 1
      default: 28
    etcd_cluster:
      description: The name of the etcd cluster in BCM, which is also the name of its environment module
      type: string
      pattern: "^[A-Za-z0-9_.-]+$"
      default: kube-default
    backup_dir:
      description: The directory for snapshots, on storage that the head nodes share with the nodes
      type: string
      pattern: "^/[A-Za-z0-9_./-]+$"
      default: /cm/shared/backup/etcd
  vars:
    unit: "etcd-snapshot-{{ etcd_cluster }}"
    units: /etc/systemd/system
    script: "/usr/local/sbin/{{ unit }}"
    settings: "{{ [etcd_cluster, backup_dir, keep | string] + (groups.etcd | map('extract', hostvars, 'address') | list) }}"
  tasks:
    - name: Check that there is a head node
      etcd_preconditions: { of: schedule-snapshots }
      when: groups.headnode is not defined

    - name: "Does BCM run members of {{ etcd_cluster }}?"
      assert:
        that: every == 'never' or groups.etcd | length > 0
        fail_msg: "BCM runs no member of an etcd cluster {{ etcd_cluster }}: quorate inventory"

    - name: "Take a snapshot every {{ every }} h"
      include_tasks: steps/schedule-snapshots.yml
      when: every != 'never'

    - name: "End the schedule"
      include_tasks: steps/end-schedule.yml
      when: every == 'never'
