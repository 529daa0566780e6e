# More stories whose cause is in the playbook or its inputs.

# The wrong value is in a file that was given with -e.
wrong-value-in-a-file-of-extra-variables:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Stop, file: { path: "{{ dir }}/live", state: absent }, register: stop }
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: "{{ backend }}" } }
        - { name: Reach the backend, command: "test -d {{ playbook_dir }}/{{ backend }}", changed_when: false }
        - { name: Start, command: "cp {{ dir }}/conf {{ dir }}/live", when: stop is changed }
  files:
    change.yml: "backend: db7\n"
  options: -e @change.yml
  failsAt: Reach the backend
  repair: sed -i s/db7/db1/ change.yml
  knows: [cause-is-repaired, edit-must-reach-completed-tasks]
  meant: { web1/live: db1 }

# A group's variable reaches a template through a fact. An unrelated migration lies between the two.
wrong-group-variable-behind-a-fact:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Compute the buffer, set_fact: { buffer_mb: "{{ memory_mb // 4 }}" } }
        - { name: Migrate, shell: "echo migrated >> {{ dir }}/log" }
        - { name: Write the settings, template: { src: conf.j2, dest: "{{ dir }}/conf" } }
        - { name: Start, shell: "cd {{ dir }} && test $(cat conf) -gt 100 && cp conf live" }
  files:
    group_vars/db.yml: "memory_mb: 16\n"
    templates/conf.j2: "{{ buffer_mb }}\n"
  failsAt: Start
  repair: sed -i s/16/16000/ group_vars/db.yml
  knows: [cause-is-repaired, edit-must-reach-completed-tasks]
  meant: { db1/live: "4000", db1/log: migrated }

# While correcting a handler, the author also renames a completed task and adds a message at the top.
handler-corrected-with-some-tidying:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: bump, shell: "echo bumped >> {{ dir }}/log" }
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: [Flush the queue, Restart] }
      handlers:
        - { name: Flush the queue, shell: "echo flushed >> {{ dir }}/log" }
        - { name: Restart, command: "cp {{ dir }}/cnof {{ dir }}/live" }
  failsAt: Restart
  repair: |
    sed -i 's/cnof/conf/; s/name: bump,/name: Raise the serial number,/' site.yml
    sed -i '/^  tasks:/a\    - { name: Greet, debug: { msg: The change begins. } }' site.yml
  knows: [cause-is-repaired, edit-spares-completed-tasks]
  meant: { web1/live: new, web1/log: bumped flushed }

# The list of a completed loop lacks an item. Its other items must not be created twice.
item-missing-from-a-completed-loop:
  playbook: |
    - hosts: db
      gather_facts: false
      vars:
        accounts: [shop, blog]
      tasks:
        - { name: Create the accounts, shell: "echo {{ item }} >> {{ dir }}/log", loop: "{{ accounts }}", notify: Reload the rights }
        - { name: Let the monitor in, shell: "cd {{ dir }} && grep -q monitor log && echo granted >> log" }
      handlers:
        - { name: Reload the rights, shell: "echo reloaded >> {{ dir }}/log" }
  failsAt: Let the monitor in
  repair: sed -i 's/shop, blog/shop, blog, monitor/' site.yml
  knows: [cause-is-repaired, edit-must-reach-completed-tasks]
  meant: { db1/log: shop blog monitor granted reloaded }

# A wrong condition has skipped a task on one host. The other hosts have finished, and so has the next play.
wrong-condition-skipped-a-task:
  playbook: |
    - import_playbook: web.yml
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Count the release, shell: "echo counted >> {{ dir }}/log" }
  files:
    web.yml: |
      - hosts: web
        gather_facts: false
        tasks:
          - { name: Create the spool, command: "mkdir {{ dir }}/spool", when: "inventory_hostname in groups.web[:2]" }
          - { name: Queue a job, shell: "echo job >> {{ dir }}/spool/queue", notify: Restart }
        handlers:
          - { name: Restart, shell: "echo restarted >> {{ dir }}/log" }
  failsAt: Queue a job
  repair: sed -i 's/\[:2\]//' web.yml
  knows: [cause-is-repaired, edit-must-reach-completed-tasks]
  meant: { web1/spool/queue: job, web3/spool/queue: job, web1/log: restarted, web3/log: restarted, db1/log: counted }
