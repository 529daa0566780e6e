- name: Units
  hosts: alpha
  environment: { PATH: "{{ playbook_dir }}/units:/usr/bin:/bin" }
  tasks:
    - { systemd: { daemon_reload: true }, register: reloaded }
    - { systemd: { name: cleanup, state: started }, register: started }
    - { systemd: { name: cleanup }, register: asked }
    - { systemd: { name: absent, state: stopped }, register: missing, ignore_errors: true }
    - assert:
        that:
          - reloaded is not changed and started is changed and asked is not changed
          - asked.status.Type == 'oneshot'
          - "'Could not find the requested service' in missing.msg"
