# Has a snapshot of an etcd cluster taken regularly and verified, and older ones deleted. The first is taken at once. The active head node
# does it or, without a head node, the host of each member. `quorate status` shows the last one, and says if one failed or is missing.
#
#   quorate run schedule-snapshots -e every=12
#
# Running it again changes only the inputs that are given. To run a program with each verified snapshot, such as one that copies it off
# the site; while it fails, no snapshot is deleted:
#
#   quorate run schedule-snapshots -e command=/usr/local/sbin/etcd-offsite
#
# To end the schedule; the snapshots stay:
#
#   quorate run schedule-snapshots -e every=never
#
# Snapshots are taken without quorate: by a systemd timer, a service and a shell script.
- name: Schedule snapshots of an etcd cluster
  hosts: headnode,passive_headnode
  params:
    every:
      description: The hours between two snapshots, counted from midnight; `never` ends the schedule. By default as before, or 6
      type: string
      enum: ["", "1", "2", "3", "4", "6", "8", "12", "24", never]
      default: ""
    keep:
      description: How many of the newest scheduled snapshots to keep. By default as before, or 28
      type: integer
      minimum: 0
      default: 0
    backup_dir:
      description: The directory for the snapshots. By default as before, or the one that the other playbooks use
      type: string
      default: ""
    command:
      description: A program on the hosts with the schedule that gets the path of each verified snapshot; by default the one set before; `none` removes it
      type: string
      pattern: "^(/[A-Za-z0-9_./+-]+|none)?$"
      default: ""
  common_params: [etcd_cluster]
  vars:
    unit: etcd-snapshot-{{ plan.etcd_cluster }}
    units: /etc/systemd/system
    script: /usr/local/sbin/{{ unit }}
    # The common prefix of the schedule's files in the snapshot directory.
    prefix: "{{ wanted.backup_dir }}/etcd-{{ plan.etcd_cluster }}"
    find_all: [find, "{{ wanted.backup_dir }}", -maxdepth, "1", -name, "{{ prefix | basename }}-{{ '[0-9]' * 14 }}"]
    find_recent: "{{ find_all + ['-mmin', '-' ~ wanted.every | int * 60] }}"
  tasks:
    - name: Check the cluster
      block:
        - name: Check that the platform can keep a schedule
          etcd_preconditions: { of: schedule-snapshots, on_members: true }
          register: plan
        - name: Check that the names can be written into a unit
          assert:
            that:
              - backup_dir is match('(/[A-Za-z0-9_./-]+)?$')
              - plan.etcd_cluster is match('[A-Za-z0-9_.-]+$')
            fail_msg: backup_dir must be an absolute path; it and etcd_cluster may have only letters, digits and _ . - /
        - name: Check that the cluster has members
          assert:
            that: every == 'never' or groups.etcd | length > 0
            fail_msg: "no node runs a member of an etcd cluster {{ plan.etcd_cluster }}; to see the clusters: quorate inventory"
        - name: Find the hosts of the members
          etcd_site:
          register: site
          when: not plan.has_head_node
        - name: Find out whether {{ item }} answers
          ping:
          delegate_to: "{{ item }}"
          loop: "{{ [] if plan.has_head_node else site.nodes + site.free_nodes }}"
          loop_control: { parallel: true }
          ignore_unreachable: true
          register: asked

    - vars:
        answering: "{{ [inventory_hostname] if plan.has_head_node else asked.results | select('reachable') | map(attribute='item') | list }}"
        members: "{{ site.nodes | default([inventory_hostname]) }}"
        keepers: "{{ [] if every == 'never' else answering | intersect(members) }}"
        takers: "{{ keepers | intersect(groups.headnode) if plan.has_head_node else keepers }}"
      block:
        - import_tasks: steps/plan-schedule.yml
        - include_tasks: { file: steps/schedule-snapshots.yml, apply: { delegate_to: "{{ host }}" } }
          loop: "{{ keepers }}"
          loop_control: { loop_var: host }
        # This includes the hosts of members that were removed.
        - include_tasks: { file: steps/end-schedule.yml, apply: { delegate_to: "{{ host }}" } }
          loop: "{{ answering | difference(keepers) }}"
          loop_control: { loop_var: host }
        - import_tasks: steps/verify-schedule.yml
