# Installs the schedule on the hosts that are to have it, removes it from the others, and verifies it.
- vars:
    # The common prefix of the schedule's files in the snapshot directory.
    prefix: "{{ wanted.backup_dir }}/etcd-{{ plan.etcd_cluster }}"
    find_all: [find, "{{ wanted.backup_dir }}", -maxdepth, "1", -name, "{{ prefix | basename }}-{{ '[0-9]' * 14 }}"]
    find_recent: "{{ find_all + ['-mmin', '-' ~ wanted.every | int * 60] }}"
    answering: >-
      {{ [inventory_hostname] if plan.has_head_node
      else asked.results | select('reachable') | map(attribute='item') | list }}
    members: "{{ site.nodes | default([inventory_hostname]) }}"
    keepers: "{{ [] if every == 'never' else answering | intersect(members) }}"
    # The host of a member that is down gets the schedule too, although it cannot take a snapshot now.
    takers: >-
      {{ keepers | intersect(groups.headnode) if plan.has_head_node
      else keepers | intersect(plan.healthy_voter_nodes) or keepers }}
  block:
    - import_tasks: plan-schedule.yml
    # No host gets the new schedule before it has worked on all that take snapshots.
    - block:
        - include_tasks: { file: schedule-snapshots.yml, apply: { delegate_to: "{{ host }}" } }
          vars: { is_trial: true }
          loop: "{{ takers }}"
          loop_control: { loop_var: host }
        - include_tasks: { file: schedule-snapshots.yml, apply: { delegate_to: "{{ host }}" } }
          vars: { is_trial: false }
          loop: "{{ keepers }}"
          loop_control: { loop_var: host }
      always:
        - name: Remove the credentials of the trial
          file: { path: "{{ script }}.trial.rclone.conf", state: absent }
          delegate_to: "{{ item }}"
          loop: "{{ takers if wanted.options.remote != '' else [] }}"
    # This includes the hosts of members that were removed.
    - include_tasks: { file: end-schedule.yml, apply: { delegate_to: "{{ host }}" } }
      loop: "{{ answering | difference(keepers) }}"
      loop_control: { loop_var: host }
    - import_tasks: verify-schedule.yml
