# Without a head node, the members' hosts take the scheduled snapshots. This copies the schedule from any of the hosts
# in `holders` to those in `heirs`. The members are healthy by now, so a failure here is reported and does not fail the
# run.
- name: Pass on the schedule of snapshots
  when: not site.traits.has_head_node
  block:
    - name: Look for a schedule of snapshots
      etcd_schedule: { hosts: "{{ (holders + heirs) | unique }}" }
      register: inherited
    - include_tasks: { file: install-schedule.yml, apply: { delegate_to: "{{ heir }}" } }
      vars: { schedule: "{{ inherited }}", member_addresses: [], is_trial: false }
      loop: "{{ heirs | difference(inherited.hosts) if inherited.hosts else [] }}"
      loop_control: { loop_var: heir }
    - name: Report that the new hosts need the schedule's command
      debug:
        msg: >-
          make sure that {{ inherited.command }} works on {{ heirs | difference(inherited.hosts) | join(', ') }}: the
          schedule runs it with each snapshot
      when: inherited.command != 'none' and heirs is not subset(inherited.hosts)
    - name: Report that the new hosts need age and rclone
      debug:
        msg: >-
          make sure that {{ heirs | difference(inherited.hosts) | join(', ') }} can reach {{ inherited.options.remote }}
          with rclone, and that age is installed there
      when: inherited.options.remote != '' and heirs is not subset(inherited.hosts)
  rescue:
    - name: Report that the schedule was not passed on
      debug:
        msg: >-
          {{ heirs | join(', ') }} may take no scheduled snapshots: {{ ansible_failed_result.msg }}. Run
          schedule-snapshots again
