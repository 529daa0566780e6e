# Ends the scheduled snapshots of an etcd cluster on `host`. The snapshots stay.
- name: End the schedule
  block:
    - name: Look for the timer
      stat: { path: "{{ units }}/{{ unit }}.timer" }
      register: timer
    - name: Stop the timer
      systemd_service: { name: "{{ unit }}.timer", enabled: false, state: stopped }
      when: timer.stat.exists
    - name: Remove the files of the schedule
      file: { path: "{{ item }}", state: absent }
      loop:
        - "{{ units }}/{{ unit }}.timer"
        - "{{ units }}/{{ unit }}.service"
        - "{{ script }}"
        - "{{ script }}.command"
        - "{{ script }}.env"
        - "{{ script }}.options"
        - "{{ script }}.offsite"
        - "{{ script }}.rclone.conf"
        - "{{ prefix }}.nodes"
        - "{{ prefix }}.failed"
      register: removed
    - name: Have systemd forget them
      systemd_service: { daemon_reload: true }
      when: removed is changed
