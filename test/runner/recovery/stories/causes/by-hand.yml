# A task fails, and somebody does its work by hand. The rest of the playbook must follow.

# The account is created by hand, so the command would now fail because it exists.
account-created-by-hand:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Dump the database, shell: "echo dump >> {{ dir }}/log" }
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Create the account, command: "mkdir {{ dir }}/accounts/report" }
        - { name: Grant its rights, shell: "echo read >> {{ dir }}/accounts/report/rights" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  failsAt: Create the account
  repair: mkdir -p db1/accounts/report
  knows: [done-by-hand]
  meant: { db1/log: dump, db1/accounts/report/rights: read, db1/live: new }

# The mirror stays down, so the package is brought by hand. The download's own handler is still wanted.
download-with-a-handler-done-by-hand:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Download, command: "cp {{ playbook_dir }}/mirror/app {{ dir }}/app", notify: Restart }
        - { name: Report, shell: "echo reported >> {{ dir }}/log" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/app {{ dir }}/live" }
  failsAt: Download
  repair: echo v2 > web1/app
  knows: [done-by-hand]
  meant: { web1/live: v2, web1/log: reported }

# The second host of a rolling change is drained by hand. The third one must still be drained by the playbook.
one-batch-drained-by-hand:
  playbook: |
    - hosts: web
      serial: 1
      gather_facts: false
      tasks:
        - { name: Drain, shell: "cd {{ dir }} && test ! -e agent-is-dead && echo drained >> log" }
        - { name: Upgrade, shell: "echo upgraded >> {{ dir }}/log" }
  before: touch web2/agent-is-dead
  failsAt: Drain
  repair: echo drained >> web2/log
  knows: [done-by-hand]
  meant: { web1/log: drained upgraded, web2/log: drained upgraded, web3/log: drained upgraded }

# One item of a loop is done by hand. The other items have succeeded.
one-item-done-by-hand:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - name: Convert the tables
          shell: cd {{ dir }} && test ! -e {{ item }}.huge && echo {{ item }} >> log
          loop: [users, orders, invoices]
        - { name: Analyse, shell: "echo analysed >> {{ dir }}/log" }
  before: touch db1/orders.huge
  failsAt: Convert the tables
  repair: echo orders >> db1/log
  knows: [done-by-hand]
  meant: { db1/log: users invoices orders analysed }

# A handler can't restart the service, and somebody restarts it. The next handler is still owed.
restart-done-by-hand:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: [Restart, Purge the cache] }
      handlers:
        - { name: Restart, command: "{{ dir }}/init-script restart" }
        - { name: Purge the cache, shell: "echo purged >> {{ dir }}/log" }
  failsAt: Restart
  repair: cp web1/conf web1/live
  knows: [done-by-hand]
  meant: { web1/live: new, web1/log: purged }

# Somebody removes a stale lock, and runs the migration at once. Nothing would keep it from running a second time.
migration-run-by-hand-after-unlocking:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Raise the prices, shell: "cd {{ dir }} && test ! -e lock && echo raised >> log" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  before: touch db1/lock
  failsAt: Raise the prices
  repair: rm db1/lock; echo raised >> db1/log
  knows: [done-by-hand]
  meant: { db1/log: raised, db1/live: new }

# A step that runs once for all hosts is done by hand. All of them go on.
shared-step-done-by-hand:
  playbook: |
    - hosts: web
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Create the bucket, command: "mkdir {{ playbook_dir }}/storage/assets", run_once: true }
        - { name: Upload, shell: "echo uploaded >> {{ playbook_dir }}/storage/assets/{{ inventory_hostname }}" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  failsAt: Create the bucket
  repair: mkdir -p storage/assets
  knows: [done-by-hand]
  meant: { storage/assets/web1: uploaded, storage/assets/web3: uploaded, web1/live: new, web2/live: new, web3/live: new }

# The data are moved by hand while the service is stopped. A later task asks whether the move has changed anything.
registered-move-done-by-hand:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Ask whether it runs, stat: { path: "{{ dir }}/live" }, register: before }
        - { name: Stop it, file: { path: "{{ dir }}/live", state: absent } }
        - { name: Move the data, command: "mv {{ dir }}/data {{ dir }}/disk2/data", register: move }
        - { name: Point to the new disk, copy: { dest: "{{ dir }}/conf", content: disk2 }, when: move is changed }
        - { name: Start it, command: "cp {{ dir }}/conf {{ dir }}/live", when: before.stat.exists }
  before: echo rows > db1/data
  failsAt: Move the data
  repair: mkdir db1/disk2; mv db1/data db1/disk2
  knows: [done-by-hand]
  meant: { db1/disk2/data: rows, db1/live: disk2 }

# A role is included for each tenant. Its step is done by hand for the first one, and must still run for the second.
one-tenant-done-by-hand:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Set up each tenant, include_role: { name: tenant }, loop: [acme, zenith] }
  files:
    roles/tenant/tasks/main.yml: |
      - { name: Create the schema, shell: "cd {{ dir }} && test ! -e {{ item }}.reserved && echo schema-{{ item }} >> log" }
      - { name: Load the samples, shell: "echo samples-{{ item }} >> {{ dir }}/log" }
  before: touch db1/acme.reserved
  failsAt: Create the schema
  repair: echo schema-acme >> db1/log
  knows: [done-by-hand]
  meant: { db1/log: schema-acme samples-acme schema-zenith samples-zenith }

# The replica is promoted by hand, between the plays that stop and start the web servers.
promotion-by-hand-between-plays:
  playbook: |
    - hosts: web1:web2
      gather_facts: false
      tasks:
        - { name: Stop, command: "rm {{ dir }}/live" }
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Promote the replica, command: "mv {{ dir }}/standby.signal {{ dir }}/primary" }
        - { name: Look for the primary, stat: { path: "{{ dir }}/primary" }, register: primary }
        - { name: Require a primary, assert: { that: primary.stat.exists } }
    - hosts: web1:web2
      gather_facts: false
      tasks:
        - { name: Start, shell: "cd {{ dir }} && cp conf live && echo started >> log" }
  failsAt: Promote the replica
  repair: touch db1/primary
  knows: [done-by-hand]
  meant: { web1/live: old, web1/log: started, web2/log: started }
