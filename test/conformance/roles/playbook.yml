- name: roles
  hosts: node001
  vars: { from_play: play, in_vars: play }
  pre_tasks:
    - debug: { msg: before the roles }
  roles:
    - base
    - role: app
      inline: beats all
      vars: { from_entry: entry, in_vars: entry, in_defaults: entry }
      when: inventory_hostname == 'node001'
      tags: app
      environment: { WORD: from the entry }
    - role: app
      inline: again, with something else
  tasks:
    - name: later tasks see the vars and defaults of roles
      debug: { msg: "{{ in_vars }}, {{ in_defaults }}, {{ base_word }}" }
    - command: "true"
      notify: "app : say so"
  post_tasks:
    - name: entered when reached
      include_role: { name: app, tasks_from: other }
      vars: { given: "{{ item }}" }
      loop: [1, 2]
    - import_role: { name: app, tasks_from: other }
      vars: { given: imported }
