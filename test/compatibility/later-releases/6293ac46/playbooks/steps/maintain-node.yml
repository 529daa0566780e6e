# The turn of `node` in rolling-restart: the user's tasks, and then the restart of etcd or the reboot.
- name: "{{ 'Reboot' if reboot else 'Restart' }} {{ node }}"
  vars:
    tasks_end: "{{ nested_play_end | default('') }}"
  block:
    - name: Move leadership away from {{ node }}
      etcd_move_leader: { away_from: "{{ node }}" }
      when: restart_plan.voters > 1
    - when: tasks != ''
      block:
        - name: Run {{ tasks }} on {{ node }}
          include_tasks: { file: "{{ tasks | realpath }}", play_on: "{{ node }}" }
        - name: Check that the tasks let the run go on
          assert:
            that: tasks_end != 'end_play'
            fail_msg: >-
              {{ tasks }} has ended the play on {{ node }}, so neither it nor the nodes after it were restarted. To
              leave out only one node, write `meta: end_host`
        - name: Note that {{ node }} is left alone
          set_fact: { nodes_left_alone: "{{ nodes_left_alone | default([]) + [node] }}" }
          when: tasks_end == 'end_host'
        - name: Report that {{ node }} is left alone
          debug:
            msg: >-
              {{ node }} is not {{ 'rebooted' if reboot else 'restarted' }}, because its tasks have ended with `meta:
              end_host`
          when: tasks_end == 'end_host'
        # They may have installed another etcd, or changed its settings.
        - name: Check that {{ node }} would still come back
          etcd_restart_check: { running: "{{ running_versions[node] }}", reboot: "{{ reboot }}" }
          delegate_to: "{{ node }}"
          when: tasks_end == ''
    - when: tasks_end == ''
      block:
        - include_tasks: platforms/{{ restart_plan.steps }}/restart-etcd.yml
          when: not reboot
        - name: Say how to go on
          debug:
            msg: >-
              quorate runs on {{ node }} and ends with this reboot. When {{ node }} is back, finish with: quorate resume
          when: node in this_machine
        - name: Reboot {{ node }}
          reboot:
            boot: "{{ restart_checks.results | selectattr('item', 'equalto', node) | map(attribute='boot') | first }}"
            reboot_timeout: "{{ reboot_timeout }}"
          delegate_to: "{{ node }}"
          when: reboot
    # After a reboot, etcd may start much later than sshd.
    - name: Wait until {{ node }} is in sync and stable
      wait_for_member:
        name: "{{ node }}"
        stable_for: "{{ stable_for }}"
        timeout: "{{ settle_timeout }}"
        tolerate_for: "{{ settle_timeout if reboot else omit }}"
    - import_tasks: wait-for-api-server.yml
      when: restart_plan.local_api_servers and restart_plan.alarms == []
