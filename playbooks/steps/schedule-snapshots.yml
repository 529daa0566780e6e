# Has `host`, a head node or the host of a member, take snapshots of an etcd cluster, and takes the first.
- vars:
    arguments: "{{ [plan.etcd_cluster, backup_dir, keep | string] + (groups.etcd | map('extract', hostvars, 'address') | list if plan.has_head_node else []) }}"
  block:
    - name: Install the schedule
      block:
        - name: Look for the command
          stat: { path: "{{ command }}", follow: true, get_checksum: false }
          register: program
          when: command is match('/')
        - name: Check that the command can be run
          assert:
            that: program.stat.exists and program.stat.isreg and program.stat.executable
            fail_msg: "{{ command }} is not an executable file on {{ host }}. Put it on every {{ 'head node' if plan.has_head_node else 'host of a member' }}, and allow it to run: chmod +x {{ command | quote }}"
          when: command is match('/')
        - name: Write the script that takes a snapshot
          copy: { src: etcd-snapshot, dest: "{{ script }}", mode: "0755" }
        - name: Write down how etcdctl reaches the member
          etcdctl_environment: { dest: "{{ script }}.env" }
          when: not plan.has_head_node
        - name: Set the command
          copy: { dest: "{{ script }}.command", content: "{{ command }}\n", mode: "0644" }
          register: command_set
          when: command is match('/')
        - name: Remove the command
          file: { path: "{{ script }}.command", state: absent }
          when: command == 'none'
        - name: Write the service that starts the script
          copy:
            dest: "{{ units }}/{{ unit }}.service"
            content: |
              # Written by: quorate run schedule-snapshots
              [Unit]
              Description=Snapshot of the etcd cluster {{ plan.etcd_cluster }}

              [Service]
              Type=oneshot
              ExecStart={{ script }} {{ arguments | join(' ') }}
        - name: Write the timer
          copy:
            dest: "{{ units }}/{{ unit }}.timer"
            content: |
              # Written by: quorate run schedule-snapshots
              [Unit]
              Description=Snapshot of the etcd cluster {{ plan.etcd_cluster }}, every {{ every }} h

              [Timer]
              OnCalendar=*-*-* {{ '00' if every == '24' else '00/' ~ every }}:00:00
              Persistent=true

              [Install]
              WantedBy=timers.target
        - name: Have systemd read the service
          systemd_service: { name: "{{ unit }}.service", daemon_reload: true }
        - name: Start the timer
          systemd_service: { name: "{{ unit }}.timer", daemon_reload: true, enabled: true, state: started }

    - name: Take the first snapshot
      when: not plan.has_head_node or host in groups.headnode
      block:
        - name: Look for a recent snapshot
          command:
            argv: [find, "{{ backup_dir }}", -maxdepth, "1", -name, "{{ prefix | basename }}-{{ '[0-9]' * 14 }}", -mmin, "-{{ every | int * 60 }}"]
          check_mode: false
          changed_when: false
          failed_when: false
          register: recent
        - name: Look whether the command failed last time
          stat: { path: "{{ prefix }}.failed", get_checksum: false }
          register: failure
        - name: Take a snapshot
          command: { argv: "{{ [script] + arguments }}", repeatable: true }
          when: recent.stdout == '' or failure.stat.exists or command_set is changed
