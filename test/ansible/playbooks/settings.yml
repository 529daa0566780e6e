- name: ansible.cfg counts
  hosts: front
  tasks:
    - { fail: {}, tags: destructive }
    - shell: mkdir alone && sleep 0.2 && rmdir alone
    - from_configured_folder:
      run_once: true
