# Has a head node take snapshots of an etcd cluster, and takes the first.
- name: "Write the script that takes a snapshot"
  copy:
    src: etcd-snapshot
    dest: "{{ script }}"
    mode: "0755"

- name: "Write the service that starts it"
  copy:
    dest: "{{ units }}/{{ unit }}.service"
    content: |
      # Written by: quorate run schedule-snapshots
      [Unit]
      Description=Snapshot of the etcd cluster {{ etcd_cluster }}

      [Service]
      Type=oneshot
      ExecStart={{ script }} {{ settings | join(' ') }}

- name: "Write the timer"
  copy:
    dest: "{{ units }}/{{ unit }}.timer"
    content: |
      # Written by: quorate run schedule-snapshots
      [Unit]
      Description=Snapshot of the etcd cluster {{ etcd_cluster }}, every {{ every }} h

      [Timer]
      OnCalendar=*-*-* {{ '00' if every == '24' else '00/' ~ every }}:00:00
      Persistent=true

      [Install]
      WantedBy=timers.target

- name: "Have systemd read the service"
  systemd_service:
    name: "{{ unit }}.service"
    daemon_reload: true

- name: "Start the timer"
  systemd_service:
    name: "{{ unit }}.timer"
    daemon_reload: true
    enabled: true
    state: started

- name: "Is there a recent snapshot?"
  command:
    argv: [find, "{{ backup_dir }}", -maxdepth, "1", -name, "etcd-{{ etcd_cluster }}-2*", -mmin, "-{{ every | int * 60 }}"]
  check_mode: false
  changed_when: false
  failed_when: false
  register: recent
  when: inventory_hostname in groups.headnode

- name: "Take a snapshot"
  command:
    argv: "{{ [script] + settings }}"
    repeatable: true
  when: inventory_hostname in groups.headnode and recent.stdout == ''
