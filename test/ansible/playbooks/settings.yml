- name: ansible.cfg counts
  hosts: front
  tasks:
    - { fail: {}, tags: destructive }
    - shell: mkdir alone && sleep 0.2 && rmdir alone
    - from_configured_folder:
      run_once: true

- name: Defaults of a package manager reach `package`, and numbers reach a module as they are
  hosts: alpha
  module_defaults:
    dnf5: { update_cache: true, state: latest, limits: [2.0, 13803658152347727308] }
  tasks:
    - { package: { name: nano, state: present, use: dnf5 }, register: installed }
    - assert:
        that:
          - "'update_cache: true' in installed.given and 'state: present' in installed.given"
          - "'limits: [2.0, 13803658152347727308]' in installed.given"
