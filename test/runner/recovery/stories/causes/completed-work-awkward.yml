# More stories whose cause is in the work of a completed task.

# The key is generated only if it is missing. The user deletes the weak one, and repairs the generator.
weak-key-behind-creates:
  playbook: |
    - hosts: web1:web2
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Generate a key, shell: { cmd: "cp entropy key && echo generated >> log", chdir: "{{ dir }}", creates: "{{ dir }}/key" } }
        - { name: Have it signed, shell: "cd {{ dir }} && grep -q strong key && echo signed >> log" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  before: echo strong > web1/entropy; echo weak > web2/entropy
  failsAt: Have it signed
  repair: rm web2/key; echo strong > web2/entropy
  knows: [work-was-bad]
  badTask: Generate a key
  meant: { web1/log: generated signed, web2/log: generated generated signed, web2/live: new }

# Between the bad download and the failure, the customers have got their mail.
mail-between-the-download-and-its-use:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Download, command: "cp {{ playbook_dir }}/mirror {{ dir }}/app.gz" }
        - { name: Mail the customers, shell: "echo mailed >> {{ dir }}/log" }
        - { name: Stop, file: { path: "{{ dir }}/live", state: absent } }
        - { name: Unpack, command: "gunzip {{ dir }}/app.gz" }
        - { name: Start, command: "cp {{ dir }}/app {{ dir }}/live" }
  before: echo truncated > mirror
  failsAt: Unpack
  repair: echo v2 | gzip > mirror
  knows: [work-was-bad]
  badTask: Download
  onlyOnce: Mail the customers
  meant: { web1/live: v2, web1/log: mailed }

# The bad work is a reading, from before the first change: the registry named a primary that is gone.
stale-answer-written-into-the-settings:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Ask for the primary, command: "cat {{ playbook_dir }}/registry", register: primary, changed_when: false }
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: "{{ primary.stdout }}" }, notify: Restart }
        - { name: Connect, shell: "cd {{ dir }} && test -d ../$(cat conf)", changed_when: false }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  before: echo db0 > registry
  failsAt: Connect
  repair: echo db1 > registry
  knows: [work-was-bad]
  badTask: Ask for the primary
  meant: { web1/live: db1 }

# The bad work is a handler's. The file that has notified it is right, and will not change again.
handler-built-with-a-broken-compiler:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Write the rules, copy: { dest: "{{ dir }}/conf", content: new }, notify: Compile the rules }
      post_tasks:
        - { name: Load the rules, shell: "cd {{ dir }} && grep -q sound compiled && cp compiled live" }
      handlers:
        - { name: Compile the rules, shell: "cd {{ dir }} && cat compiler conf > compiled" }
  before: echo broken > web1/compiler
  failsAt: Load the rules
  repair: echo sound > web1/compiler
  knows: [work-was-bad]
  badTask: Compile the rules
  meant: { web1/live: sound new }

# The note of whether the service ran is taken after the first change. The copy was cut short by a quota.
short-copy-after-a-late-note:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Create the target, file: { path: "{{ dir }}/target", state: directory } }
        - { name: Ask whether it runs, command: "test -e {{ dir }}/live", register: status, changed_when: false, failed_when: false }
        - { name: Remember that, set_fact: { was_running: "{{ status.rc == 0 }}" } }
        - { name: Stop it, file: { path: "{{ dir }}/live", state: absent } }
        - { name: Copy the data, shell: "cd {{ dir }} && head -c $(cat quota) data > target/data" }
        - { name: Compare, command: "cmp {{ dir }}/data {{ dir }}/target/data", changed_when: false }
        - { name: Start it, command: "cp {{ dir }}/conf {{ dir }}/live", when: was_running | bool }
  before: echo all the rows > db1/data; echo 3 > db1/quota
  failsAt: Compare
  repair: echo 1000 > db1/quota
  knows: [work-was-bad]
  badTask: Copy the data
  meant: { db1/target/data: all the rows, db1/live: old }
