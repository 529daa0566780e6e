# Schedules snapshots of an etcd cluster on `host`, a head node or a member's host, and takes the first snapshot.
- vars:
    member_addresses: >-
      {{ groups.etcd | map('extract', hostvars, 'quorate_address') | list if plan.has_head_node else [] }}
  block:
    - name: "{{ 'Try' if is_trial else 'Install' }} the schedule"
      block:
        - name: Look for the command
          stat: { path: "{{ command }}", follow: true, get_checksum: false }
          register: program
          when: command is match('/')
        - name: Check that the command can be run
          assert:
            that: program.stat.exists and program.stat.isreg and program.stat.executable
            fail_msg: >-
              {{ command }} is not an executable file on {{ host }}. Put it on every
              {{ 'head node' if plan.has_head_node else 'host of a member' }}, and allow it to run: chmod +x
              {{ command | quote }}
          when: command is match('/')
        - import_tasks: install-schedule.yml
          vars:
            schedule: "{{ wanted | combine({'etcd_cluster': plan.etcd_cluster, 'command': command}) }}"

    - name: Take the first snapshot
      when: host in takers and not is_trial
      block:
        - name: Look for a recent snapshot
          command: { argv: "{{ find_recent }}" }
          check_mode: false
          changed_when: false
          failed_when: false
          register: recent
        - name: Look whether the command failed last time
          stat: { path: "{{ prefix }}.failed", get_checksum: false }
          register: failure
        # Another cluster may use the directory, so a new schedule leaves it to the script to judge the snapshots there.
        - name: Take a snapshot
          systemd_service: { name: "{{ unit }}.service", state: started }
          when: recent.stdout == '' or failure.stat.exists or installed.needs_snapshot
          register: first
          ignore_errors: true
        # The other hosts still get their schedule.
        - when: not check_mode and first is failed
          block:
            - name: Read why the service has failed
              command: { argv: [journalctl, "--unit={{ unit }}", "--identifier={{ unit }}", --lines=1, --output=cat] }
              changed_when: false
              failed_when: false
              register: log
            - name: Note that the service has failed
              vars: { why: "{{ (log.stdout or first.message) | regex_replace('<[0-9]>([A-Z]+ *: )?', '') }}" }
              set_fact: { not_taken: "{{ not_taken | default([]) + ['on ' ~ host ~ ': ' ~ why] }}" }
