# The playbook is right, and so is the work of its completed tasks. Something else is broken, and gets repaired.

# A rolling change stops at the second host, whose disk is full. Each host is restarted once.
full-disk-in-a-rolling-change:
  playbook: |
    - hosts: web
      serial: 1
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Warm the cache, shell: "cd {{ dir }} && test ! -e full && echo warmed >> log" }
      handlers:
        - { name: Restart, shell: "cd {{ dir }} && cp conf live && echo restarted >> log" }
  before: touch web2/full
  failsAt: Warm the cache
  repair: rm web2/full
  knows: [cause-is-repaired]
  meant:
    web1/log: warmed restarted
    web2/log: warmed restarted
    web3/log: warmed restarted
    web2/live: new

# Three handlers listen to one topic. The second one fails, because another process has the port.
port-taken-in-a-handler:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: settings changed }
      handlers:
        - { name: Rotate the log, listen: settings changed, shell: "echo rotated >> {{ dir }}/log" }
        - { name: Restart, listen: settings changed, shell: "cd {{ dir }} && test ! -e port-taken && cp conf live" }
        - { name: Announce it, listen: settings changed, shell: "echo announced >> {{ dir }}/log" }
  before: touch web1/port-taken
  failsAt: Restart
  repair: rm web1/port-taken
  knows: [cause-is-repaired]
  meant: { web1/live: new, web1/log: rotated announced }

# The last of three migrations meets a locked table. No migration may run twice.
locked-table-in-a-loop-of-migrations:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Dump the database, shell: "echo dump >> {{ dir }}/log" }
        - name: Migrate
          shell: cd {{ dir }} && test ! -e {{ item }}.lock && echo {{ item }} >> log
          loop: [users, orders, invoices]
          notify: Restart
      handlers:
        - { name: Restart, shell: "echo restarted >> {{ dir }}/log" }
  before: touch db1/invoices.lock
  failsAt: Migrate
  repair: rm db1/invoices.lock
  knows: [cause-is-repaired]
  meant: { db1/log: dump users orders invoices restarted }

# A cold backup starts only the services that it has stopped. Two hosts lack the volume, and one of them was stopped before.
volume-missing-in-a-cold-backup:
  playbook: |
    - hosts: web
      gather_facts: false
      tasks:
        - { name: Ask whether it runs, command: "test -e {{ dir }}/live", register: running, changed_when: false, failed_when: false }
        - { name: Stop it, command: "rm {{ dir }}/live", when: running.rc == 0 }
        - { name: Look for the volume, stat: { path: "{{ dir }}/volume" }, register: volume }
        - { name: Require the volume, assert: { that: volume.stat.exists } }
        - { name: Back up, shell: "echo backup >> {{ dir }}/log" }
        - { name: Start it, command: "cp {{ dir }}/conf {{ dir }}/live", when: running.rc == 0 }
  before: mkdir web1/volume; rm web3/live
  failsAt: Require the volume
  repair: mkdir web2/volume web3/volume
  knows: [cause-is-repaired]
  meant: { web1/log: backup, web2/log: backup, web3/log: backup, web1/live: old, web2/live: old, web3/live: null }

# The check of the free space uses a fact that was computed from a reading.
too-little-space-behind-a-fact:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Announce the work, shell: "echo announced >> {{ dir }}/log" }
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Measure the free space, command: "cat {{ dir }}/free-mb", register: free, changed_when: false }
        - { name: Convert it, set_fact: { free_gb: "{{ free.stdout | int // 1024 }}" } }
        - { name: Require ten gigabytes, assert: { that: free_gb | int >= 10 } }
        - { name: Rebuild the index, shell: "echo rebuilt >> {{ dir }}/log" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  before: echo 2048 > db1/free-mb
  failsAt: Require ten gigabytes
  repair: echo 20480 > db1/free-mb
  knows: [cause-is-repaired]
  meant: { db1/log: announced rebuilt, db1/live: new }

# The host is put back into the pool even after a failure. It must be out of the pool again for the upgrade.
mirror-down-while-drained:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - block:
            - { name: Drain, copy: { dest: "{{ dir }}/pool", content: drained } }
            - { name: Upgrade, shell: "cd {{ dir }} && test -e ../mirror && echo upgraded-while-$(cat pool) >> log" }
          always:
            - { name: Undrain, copy: { dest: "{{ dir }}/pool", content: serving } }
  failsAt: Upgrade
  repair: touch mirror
  knows: [cause-is-repaired, change-was-reversed]
  meant: { web1/log: upgraded-while-drained, web1/pool: serving }

# One host migrates the shared database for all. Then a folder is missing on that same host.
missing-folder-after-a-shared-migration:
  playbook: |
    - hosts: web
      gather_facts: false
      tasks:
        - { name: Migrate, shell: "echo migrated >> {{ playbook_dir }}/db1/log", run_once: true, delegate_to: db1 }
        - { name: Install the release, copy: { dest: "{{ dir }}/releases/current", content: v2 }, notify: Restart }
      handlers:
        - { name: Restart, shell: "cd {{ dir }} && cp releases/current live && echo restarted >> log" }
  before: mkdir web2/releases web3/releases
  failsAt: Install the release
  repair: mkdir web1/releases
  knows: [cause-is-repaired]
  meant: { db1/log: migrated, web1/live: v2, web1/log: restarted, web2/log: restarted, web3/log: restarted }

# The web servers are stopped in one play and started in a later one. In between, the database is busy.
busy-database-between-two-plays:
  playbook: |
    - hosts: web
      gather_facts: false
      tasks:
        - { name: Stop, file: { path: "{{ dir }}/live", state: absent }, register: stop }
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Dump the database, shell: "echo dump >> {{ dir }}/log" }
        - { name: Vacuum, shell: "cd {{ dir }} && test ! -e busy && echo vacuum >> log" }
    - hosts: web
      gather_facts: false
      tasks:
        - { name: Start, command: "cp {{ dir }}/conf {{ dir }}/live", when: stop is changed }
  before: touch db1/busy; rm web3/live
  failsAt: Vacuum
  repair: rm db1/busy
  knows: [cause-is-repaired]
  meant: { db1/log: dump vacuum, web1/live: old, web2/live: old, web3/live: null }

# A role restarts its service at once, and waits for a backend that is down. One restart is enough.
backend-down-after-a-flush:
  playbook: |
    - hosts: web1
      roles: [app]
      post_tasks:
        - { name: Report, shell: "echo reported >> {{ dir }}/log" }
  files:
    roles/app/tasks/main.yml: |
      - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
      - meta: flush_handlers
      - name: Wait for the backend
        command: test -e {{ dir }}/backend
        register: probe
        until: probe.rc == 0
        retries: 1
        delay: 0
        changed_when: false
    roles/app/handlers/main.yml: |
      - { name: Restart, shell: "cd {{ dir }} && cp conf live && echo restarted >> log" }
  failsAt: Wait for the backend
  repair: touch web1/backend
  knows: [cause-is-repaired]
  meant: { web1/live: new, web1/log: restarted reported }

# The rescue puts the old settings back and fails the run. Once the licence is renewed, the new settings are wanted.
expired-licence-with-a-rollback:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Announce the work, shell: "echo announced >> {{ dir }}/log" }
        - block:
            - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new } }
            - { name: Restart, shell: "cd {{ dir }} && test -e licence && cp conf live" }
          rescue:
            - { name: Put the old settings back, copy: { dest: "{{ dir }}/conf", content: old } }
            - { name: Give up, fail: { msg: The change was rolled back. } }
  failsAt: Give up
  repair: touch web1/licence
  knows: [cause-is-repaired, change-was-reversed]
  meant: { web1/conf: new, web1/live: new, web1/log: announced }
