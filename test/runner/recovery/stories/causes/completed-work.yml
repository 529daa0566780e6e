# A task has succeeded, but its work was bad, and a later task fails because of that. The task must run again.

# The download got an error page. The settings before it still need their restart.
error-page-instead-of-a-package:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Download, command: "cp {{ playbook_dir }}/mirror {{ dir }}/package" }
        - { name: Install, shell: "cd {{ dir }} && grep -q release package && echo installed >> log" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  before: echo 503 > mirror
  failsAt: Install
  repair: echo release > mirror
  knows: [work-was-bad]
  badTask: Download
  meant: { web1/package: release, web1/log: installed, web1/live: new }

# The service is stopped for a dump, which turns out empty. It was running, so it must run again at the end.
empty-dump-of-a-stopped-service:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Ask whether it runs, stat: { path: "{{ dir }}/live" }, register: before }
        - { name: Stop it, file: { path: "{{ dir }}/live", state: absent } }
        - { name: Dump, shell: "cd {{ dir }} && cat volume/* | cat > dump" }
        - { name: Measure the dump, stat: { path: "{{ dir }}/dump" }, register: dump }
        - { name: Require a dump, assert: { that: dump.stat.size > 0 } }
        - { name: Start it, command: "cp {{ dir }}/conf {{ dir }}/live", when: before.stat.exists }
  failsAt: Require a dump
  repair: mkdir db1/volume; echo rows > db1/volume/table
  knows: [work-was-bad]
  badTask: Dump
  meant: { db1/dump: rows, db1/live: old }

# One host of three got a stale package from its cache. The other two are finished.
stale-cache-on-one-host:
  playbook: |
    - hosts: web
      gather_facts: false
      tasks:
        - { name: Download, command: "cp {{ dir }}/cache {{ dir }}/package" }
        - { name: Verify, command: "grep -q v2 {{ dir }}/package", changed_when: false }
        - { name: Install, shell: "cd {{ dir }} && cat package >> log", notify: Restart }
      handlers:
        - { name: Restart, shell: "echo restarted >> {{ dir }}/log" }
  before: echo v2 | tee web1/cache > web3/cache; echo v1 > web2/cache
  failsAt: Verify
  repair: echo v2 > web2/cache
  knows: [work-was-bad]
  badTask: Download
  meant: { web1/log: v2 restarted, web2/log: v2 restarted, web3/log: v2 restarted }

# The second batch got a certificate from a wrong clock. The first batch is not restarted again.
wrong-clock-in-the-second-batch:
  playbook: |
    - hosts: web
      serial: 1
      gather_facts: false
      tasks:
        - { name: Issue a certificate, command: "cp {{ dir }}/clock {{ dir }}/cert", notify: Restart }
        - { name: Verify it, command: "grep -q today {{ dir }}/cert", changed_when: false }
      handlers:
        - { name: Restart, shell: "cd {{ dir }} && cp cert live && echo restarted >> log" }
  before: echo today | tee web1/clock > web3/clock; echo 1970 > web2/clock
  failsAt: Verify it
  repair: echo today > web2/clock
  knows: [work-was-bad]
  badTask: Issue a certificate
  meant: { web2/live: today, web3/live: today, web1/log: restarted, web2/log: restarted, web3/log: restarted }

# A migration comes before the bad download, and must not run again with it.
bad-download-after-a-migration:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Migrate, shell: "echo migrated >> {{ dir }}/log" }
        - { name: Download, command: "cp {{ playbook_dir }}/mirror {{ dir }}/extension.gz" }
        - { name: Unpack, command: "gunzip {{ dir }}/extension.gz" }
  before: echo truncated > mirror
  failsAt: Unpack
  repair: echo extension | gzip > mirror
  knows: [work-was-bad]
  badTask: Download
  meant: { db1/log: migrated, db1/extension: extension }

# One item of a loop has copied a damaged plugin.
damaged-item-of-a-loop:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - name: Fetch the plugins
          copy: { src: "{{ playbook_dir }}/store/{{ item }}", dest: "{{ dir }}/{{ item }}.plugin", remote_src: true }
          loop: [auth, cache, mail]
          notify: Restart
        - { name: Test the plugins, command: "grep -q good {{ dir }}/{{ item }}.plugin", loop: [auth, cache, mail], changed_when: false }
      handlers:
        - { name: Restart, shell: "cd {{ dir }} && cat *.plugin > live && echo restarted >> log" }
  before: mkdir store; echo good | tee store/auth > store/mail; echo damaged > store/cache
  failsAt: Test the plugins
  repair: echo good > store/cache
  knows: [work-was-bad]
  badTask: Fetch the plugins
  meant: { web1/live: good good good, web1/log: restarted }

# The first play has built from a wrong branch, which the second play finds out.
bad-build-in-an-earlier-play:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Build, command: "cp {{ dir }}/checkout {{ playbook_dir }}/artifact" }
    - hosts: web1:web2
      gather_facts: false
      tasks:
        - { name: Distribute, copy: { src: "{{ playbook_dir }}/artifact", dest: "{{ dir }}/app", remote_src: true }, notify: Restart }
        - { name: Try it out, command: "grep -q stable {{ dir }}/app", changed_when: false }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/app {{ dir }}/live" }
  before: echo experiment > db1/checkout
  failsAt: Try it out
  repair: echo stable > db1/checkout
  knows: [work-was-bad]
  badTask: Build
  meant: { web1/live: stable, web2/live: stable }

# A token was issued once for all hosts by a sealed vault, and is written from its registered result.
bad-token-from-run-once:
  playbook: |
    - hosts: web1:web2
      gather_facts: false
      tasks:
        - { name: Issue a token, shell: "cat {{ playbook_dir }}/vault", run_once: true, register: token }
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: "{{ token.stdout }}" } }
        - { name: Join, shell: "cd {{ dir }} && grep -q token conf && echo joined >> log" }
  before: echo sealed > vault
  failsAt: Join
  repair: echo token-7 > vault
  knows: [work-was-bad]
  badTask: Issue a token
  meant: { web1/conf: token-7, web2/conf: token-7, web1/log: joined, web2/log: joined }

# The service was restarted with a bad list of peers. It needs a second restart with the good one.
bad-settings-already-flushed:
  playbook: |
    - hosts: web1
      gather_facts: false
      roles: [peers]
  files:
    roles/peers/tasks/main.yml: |
      - { name: Generate the settings, command: "cp {{ playbook_dir }}/dns {{ dir }}/conf", notify: Restart }
      - meta: flush_handlers
      - { name: Probe the service, command: "grep -q db1 {{ dir }}/live", changed_when: false }
      - { name: Report, shell: "echo reported >> {{ dir }}/log" }
    roles/peers/handlers/main.yml: |
      - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  before: echo SERVFAIL > dns
  failsAt: Probe the service
  repair: echo db1 > dns
  knows: [work-was-bad]
  badTask: Generate the settings
  meant: { web1/live: db1, web1/log: reported }

# The export was incomplete, and the `always` section has removed its folder since.
bad-export-in-a-cleaned-folder:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - block:
            - { name: Create the work folder, file: { path: "{{ dir }}/work", state: directory } }
            - { name: Export, command: "cp {{ dir }}/replica {{ dir }}/work/export" }
            - { name: Import, shell: "cd {{ dir }} && grep -q END work/export && cat work/export >> log" }
          always:
            - { name: Remove the work folder, file: { path: "{{ dir }}/work", state: absent } }
  before: echo rows > db1/replica
  failsAt: Import
  repair: echo rows END > db1/replica
  knows: [work-was-bad, change-was-reversed]
  badTask: Export
  meant: { db1/log: rows END, db1/work/export: null }
