# Has the head nodes take a snapshot of an etcd cluster regularly, verify it and delete older ones. The first is taken at once. Of two head
# nodes, the active one does it. `quorate status` shows the last one, and says if one failed or is missing.
#
#   quorate run schedule-snapshots -e every=12
#
# To run a program with each verified snapshot, such as one that copies it off the site. While it fails, no snapshot is deleted:
#
#   quorate run schedule-snapshots -e command=/usr/local/sbin/etcd-offsite
#
# To end the schedule; the snapshots stay:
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
    command:
      description: A program on the head nodes that gets the path of each verified snapshot; by default the one set before; `none` removes it
      type: string
      pattern: "^(/[A-Za-z0-9_./+-]+|none)?$"
      default: ""
  common_params: [etcd_cluster, backup_dir]
  vars:
    unit: etcd-snapshot-{{ plan.etcd_cluster }}
    units: /etc/systemd/system
    script: /usr/local/sbin/{{ unit }}
    # The start of the names of the schedule's files among the snapshots.
    prefix: "{{ backup_dir }}/etcd-{{ plan.etcd_cluster }}"
  tasks:
    - name: Check the cluster
      block:
        - name: Check that there is a head node
          etcd_preconditions: { of: schedule-snapshots }
          register: plan
        - name: Check that the names can be written into a unit
          assert:
            that:
              - backup_dir is match('/[A-Za-z0-9_./-]+$')
              - plan.etcd_cluster is match('[A-Za-z0-9_.-]+$')
            fail_msg: backup_dir must be an absolute path; it and etcd_cluster may have only letters, digits and _ . - /
        - name: Check that BCM runs members of the cluster
          assert:
            that: every == 'never' or groups.etcd | length > 0
            fail_msg: "BCM runs no member of an etcd cluster {{ plan.etcd_cluster }}; to see the clusters: quorate inventory"

    - include_tasks: steps/schedule-snapshots.yml
      when: every != 'never'

    - include_tasks: steps/end-schedule.yml
      when: every == 'never'
