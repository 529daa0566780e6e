# More stories in which somebody does a step by hand.

# Two hosts fail at one task. On one, its work is done by hand; on the other, only the cause is repaired.
one-host-by-hand-and-one-repaired:
  playbook: |
    - hosts: web
      gather_facts: false
      tasks:
        - { name: Create the volume, command: "mkdir {{ dir }}/pool/data", notify: Restart }
        - { name: Fill it, shell: "echo filled >> {{ dir }}/pool/data/files" }
      handlers:
        - { name: Restart, shell: "echo restarted >> {{ dir }}/log" }
  before: mkdir web3/pool
  failsAt: Create the volume
  repair: mkdir -p web1/pool/data web2/pool
  knows: [cause-is-repaired, done-by-hand]
  meant: { web1/pool/data/files: filled, web2/pool/data/files: filled, web3/pool/data/files: filled, web1/log: restarted, web2/log: restarted }

# The colleague on call does the failed step, and the next one too.
two-steps-done-by-hand:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Stop, command: "rm {{ dir }}/live" }
        - { name: Move the data, command: "mv {{ dir }}/data {{ dir }}/disk2/data" }
        - { name: Link the old place, command: "ln -s {{ dir }}/disk2/data {{ dir }}/data" }
        - { name: Start, shell: "cd {{ dir }} && cp data live && echo started >> log" }
  before: echo rows > db1/data
  failsAt: Move the data
  repair: cd db1; mkdir disk2; mv data disk2; ln -s "$PWD/disk2/data" data
  knows: [done-by-hand]
  meant: { db1/live: rows, db1/log: started }

# Later tasks look at the exit status of the step that was done by hand.
exit-status-of-a-step-done-by-hand:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - name: Renew the certificate
          command: cp {{ playbook_dir }}/authority/cert {{ dir }}/cert
          register: renewal
          until: renewal.rc == 0
          retries: 1
          delay: 0
        - { name: Load it, command: "cp {{ dir }}/cert {{ dir }}/live", when: renewal.rc == 0 }
        - { name: Report, shell: "echo reported >> {{ dir }}/log", when: renewal is succeeded }
  failsAt: Renew the certificate
  repair: echo bought > web1/cert
  knows: [done-by-hand]
  meant: { web1/live: bought, web1/log: reported }

# The `always` section has let the writers back in. The step after the manual one needs them kept out.
by-hand-in-a-block-that-has-unlocked:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - block:
            - { name: Keep the writers out, copy: { dest: "{{ dir }}/mode", content: locked } }
            - { name: Add the column, command: "mkdir {{ dir }}/table/column" }
            - { name: Fill the column, shell: "cd {{ dir }} && echo filled-while-$(cat mode) >> log" }
          always:
            - { name: Let the writers in, copy: { dest: "{{ dir }}/mode", content: open } }
  failsAt: Add the column
  repair: mkdir -p db1/table/column
  knows: [done-by-hand, change-was-reversed]
  meant: { db1/log: filled-while-locked, db1/mode: open }

# One file is imported twice, so two delegated tasks have the same name. Only the first one is done by hand.
first-of-two-namesakes-done-by-hand:
  playbook: |
    - hosts: web1:web2
      serial: 1
      gather_facts: false
      tasks:
        - { import_tasks: balancer.yml, vars: { was: up, becomes: down } }
        - { name: Upgrade, shell: "echo upgraded >> {{ dir }}/log" }
        - { import_tasks: balancer.yml, vars: { was: down, becomes: up } }
  files:
    balancer.yml: |
      - name: Tell the balancer
        command: mv {{ playbook_dir }}/db1/{{ inventory_hostname }}.{{ was }} {{ playbook_dir }}/db1/{{ inventory_hostname }}.{{ becomes }}
        delegate_to: db1
  before: echo one > db1/web1.flapping; echo two > db1/web2.up
  failsAt: Tell the balancer
  repair: mv db1/web1.flapping db1/web1.down
  knows: [done-by-hand]
  meant: { web1/log: upgraded, web2/log: upgraded, db1/web1.up: one, db1/web2.up: two }
