- name: Units
  hosts: alpha
  environment: { PATH: "{{ playbook_dir }}/units:/usr/bin:/bin" }
  tasks:
    - { systemd: { daemon_reload: true }, register: reloaded }
    - { systemd: { name: cleanup, state: started }, register: started }
    - { systemd: { name: cleanup }, register: asked }
    - { systemd: { name: absent, state: stopped }, register: missing, ignore_errors: true }
    - { systemd: { name: web, state: started }, register: web }
    - { systemd: { name: clock, state: started }, register: clock }
    - assert:
        that:
          - reloaded is not changed and started is changed and asked is not changed and clock is changed
          - web.status.ActiveState == 'inactive' and web.status.LimitNOFILE == '4096'
          - asked.status.Type == 'oneshot'
          - "'Could not find the requested service' in missing.msg"
