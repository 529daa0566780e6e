# Writes the files of a schedule of snapshots, and starts its timer. `schedule` has the inputs of schedule-snapshots. A
# head node gets the `member_addresses`; on the host of a member, that list is empty. Registers `command_set`,
# `options_set` and `service_written`.
- vars:
    unit: etcd-snapshot-{{ schedule.etcd_cluster }}
    units: /etc/systemd/system
    script: /usr/local/sbin/{{ unit }}
  block:
    - name: Write the script that takes a snapshot
      copy: { src: etcd-snapshot, dest: "{{ script }}", mode: "0755" }
    - name: Write down how etcdctl reaches the member
      etcdctl_environment: { dest: "{{ script }}.env" }
      when: member_addresses == []
    - name: Set the command
      copy: { dest: "{{ script }}.command", content: "{{ schedule.command }}\n", mode: "0644" }
      register: command_set
      when: schedule.command is match('/')
    - name: Remove the command
      file: { path: "{{ script }}.command", state: absent }
      when: schedule.command == 'none'
    - include_tasks: install-offsite.yml
      when: schedule.options.remote != ''
    - name: Set the options
      copy:
        dest: "{{ script }}.options"
        content: "{% for name, value in schedule.options | dictsort %}{{ name }}={{ value }}\n{% endfor %}"
        mode: "0644"
      register: options_set
    - name: Remove the files for copies off the site
      file: { path: "{{ script }}.{{ item }}", state: absent }
      loop: [offsite, rclone.conf]
      when: schedule.options.remote == '' and options_set is changed
    - name: Write the service that starts the script
      vars:
        arguments: "{{ [schedule.etcd_cluster, schedule.backup_dir, schedule.keep] + member_addresses }}"
      copy:
        dest: "{{ units }}/{{ unit }}.service"
        content: |
          # Written by: quorate run schedule-snapshots
          [Unit]
          Description=Snapshot of the etcd cluster {{ schedule.etcd_cluster }}
          After=network-online.target etcd.service
          RequiresMountsFor={{ schedule.backup_dir }}

          [Service]
          Type=oneshot
          ExecStart={{ script }} {{ arguments | join(' ') }}
      register: service_written
    - name: Write the timer
      copy:
        dest: "{{ units }}/{{ unit }}.timer"
        content: |
          # Written by: quorate run schedule-snapshots
          [Unit]
          Description=Snapshot of the etcd cluster {{ schedule.etcd_cluster }}, every {{ schedule.every }} h

          [Timer]
          OnCalendar=*-*-* {{ '00' if schedule.every == '24' else '00/' ~ schedule.every }}:00:00
          Persistent=true

          [Install]
          WantedBy=timers.target
    - name: Have systemd read the service
      systemd_service: { name: "{{ unit }}.service", daemon_reload: true }
    - name: Start the timer
      systemd_service: { name: "{{ unit }}.timer", daemon_reload: true, enabled: true, state: started }
