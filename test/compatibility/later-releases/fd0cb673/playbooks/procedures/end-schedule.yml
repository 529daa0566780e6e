# Ends the scheduled snapshots of an etcd cluster on a head node. The snapshots stay.
- name: "Is there a schedule?"
  stat:
    path: "{{ units }}/{{ unit }}.timer"
  register: timer

- name: "Stop the timer"
  systemd_service:
    name: "{{ unit }}.timer"
    enabled: false
    state: stopped
  when: timer.stat.exists

- name: "Remove its files"
  file:
    path: "{{ item }}"
    state: absent
  loop:
    - "{{ units }}/{{ unit }}.timer"
    - "{{ units }}/{{ unit }}.service"
    - "{{ script }}"
    - "{{ backup_dir }}/etcd-{{ etcd_cluster }}.nodes"
  register: removed

- name: "Have systemd forget them"
  systemd_service:
    daemon_reload: true
  when: removed is changed
