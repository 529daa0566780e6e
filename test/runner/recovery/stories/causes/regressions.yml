# Resumes that went wrong in a release, each followed by its controls.

# The user is not sure whether the correction matters to the completed task, and takes the first choice.
typo-after-a-notification:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Archive them, command: "tar --gzipp -C {{ dir }} -cf {{ dir }}/conf.tgz conf" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  failsAt: Archive them
  repair: sed -i s/gzipp/gzip/ site.yml
  knows: [cause-is-repaired, edit-must-reach-completed-tasks, edit-spares-completed-tasks]
  meant: { web1/live: new }

# The corrected value must reach the service, although the task that wrote it is completed.
corrected-value-that-was-written:
  playbook: |
    - hosts: web1
      gather_facts: false
      vars: { port: 80800 }
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: "port={{ port }}" }, notify: Restart }
        - { name: Test the port, command: "test {{ port }} -lt 65536", changed_when: false }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  failsAt: Test the port
  repair: sed -i s/80800/8080/ site.yml
  knows: [cause-is-repaired, edit-must-reach-completed-tasks]
  meant: { web1/live: port=8080 }

# A check fails on a recorded result while a restart is owed.
failed-check-after-a-notification:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Look for the volume, stat: { path: "{{ dir }}/volume" }, register: volume }
        - { name: Require the volume, assert: { that: volume.stat.exists } }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  failsAt: Require the volume
  repair: mkdir web1/volume
  knows: [cause-is-repaired]
  meant: { web1/live: new }

# A new run would find the service stopped, and leave it so.
failed-check-after-a-stop:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Ask whether it runs, stat: { path: "{{ dir }}/live" }, register: before }
        - { name: Stop it, command: "rm {{ dir }}/live", when: before.stat.exists }
        - { name: Look for the volume, stat: { path: "{{ dir }}/volume" }, register: volume }
        - { name: Require the volume, assert: { that: volume.stat.exists } }
        - { name: Back up, shell: "echo backup >> {{ dir }}/log" }
        - { name: Start it, command: "cp {{ dir }}/conf {{ dir }}/live", when: before.stat.exists }
  failsAt: Require the volume
  repair: mkdir web1/volume
  knows: [cause-is-repaired]
  meant: { web1/log: backup, web1/live: old }

failed-check-with-nothing-owed:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new } }
        - { name: Look for the volume, stat: { path: "{{ dir }}/volume" }, register: volume }
        - { name: Require the volume, assert: { that: volume.stat.exists } }
        - { name: Start, shell: "echo started >> {{ dir }}/log" }
  failsAt: Require the volume
  repair: mkdir web1/volume
  knows: [cause-is-repaired]
  meant: { web1/log: started }

truncated-archive:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Download, copy: { src: "{{ playbook_dir }}/mirror.tgz", dest: "{{ dir }}/release.tgz", remote_src: true } }
        - { name: Unpack, command: "tar -C {{ dir }} -xzf {{ dir }}/release.tgz" }
  before: echo new > payload; tar -czf good.tgz payload; head -c 60 good.tgz > mirror.tgz
  failsAt: Unpack
  repair: cp good.tgz mirror.tgz
  knows: [work-was-bad]
  badTask: Download
  meant: { web1/payload: new }

folder-created-by-hand:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Create the folder, command: "mkdir {{ dir }}/accounts/agent" }
        - { name: Note it, shell: "echo noted >> {{ dir }}/log" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  failsAt: Create the folder
  repair: mkdir -p web1/accounts/agent
  knows: [done-by-hand]
  meant: { web1/live: new, web1/log: noted }

# The first resume comes before the repair. The job in the background ends during the first command.
second-resume-after-a-background-job:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Start the job, command: sleep 0.1, async: 60, poll: 0 }
        - { name: First step, shell: "sleep 1; echo one >> {{ dir }}/log" }
        - { name: Require the backend, command: "test -e {{ dir }}/backend", changed_when: false }
        - { name: Second step, shell: "echo two >> {{ dir }}/log" }
  failsAt: Require the backend
  repair: ""
  knows: [cause-is-repaired]
  later: { repair: touch web1/backend, knows: [cause-is-repaired] }
  meant: { web1/log: one two }

second-resume-without-a-background-job:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: First step, shell: "echo one >> {{ dir }}/log" }
        - { name: Require the backend, command: "test -e {{ dir }}/backend", changed_when: false }
        - { name: Second step, shell: "echo two >> {{ dir }}/log" }
  failsAt: Require the backend
  repair: ""
  knows: [cause-is-repaired]
  later: { repair: touch web1/backend, knows: [cause-is-repaired] }
  meant: { web1/log: one two }

# The last play writes another file than the first one, so there is nothing to decide.
site-with-a-common-play:
  playbook: |
    - hosts: all
      gather_facts: false
      tasks:
        - { name: Write the greeting, copy: { dest: "{{ dir }}/motd", content: welcome } }
    - hosts: web1:web2
      gather_facts: false
      tasks:
        - { name: Deploy, shell: "cd {{ dir }} && test ! -e full && echo deployed >> log" }
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new } }
  before: touch web2/full
  failsAt: Deploy
  repair: rm web2/full
  knows: [cause-is-repaired]
  plainResume: finishes
  meant: { web1/log: deployed, web2/log: deployed, db1/motd: welcome, db1/conf: new }

later-play-rewrites-the-file:
  playbook: |
    - hosts: all
      gather_facts: false
      tasks:
        - { name: Pause, copy: { dest: "{{ dir }}/state", content: paused } }
    - hosts: web1:web2
      gather_facts: false
      tasks:
        - { name: Deploy, shell: "cd {{ dir }} && test ! -e full && echo deployed >> log" }
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Release, copy: { dest: "{{ dir }}/state", content: running } }
  before: touch web2/full
  failsAt: Deploy
  repair: rm web2/full
  knows: [cause-is-repaired]
  plainResume: asks
  meant: { web2/log: "", db1/state: running }

later-play-releases-by-a-command:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Pause, copy: { dest: "{{ dir }}/paused", content: paused } }
    - hosts: web1:web2
      gather_facts: false
      tasks:
        - { name: Deploy, shell: "cd {{ dir }} && test ! -e full && echo deployed >> log" }
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Release, shell: "rm {{ dir }}/paused" }
  before: touch web2/full
  failsAt: Deploy
  repair: rm web2/full
  knows: [cause-is-repaired]
  plainResume: asks
  meant: { web2/log: "", db1/paused: null }

# An include deletes each file of its list, and flushes the handler each time. The resume finds the list empty.
flushed-handler-of-vanished-items:
  playbook: &works-off-a-folder |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Work off the folder, include_tasks: one.yml, loop: "{{ query('fileglob', dir ~ '/todo/*') | sort }}" }
        - { name: Require the backend, shell: "test -e {{ dir }}/backend" }
      handlers:
        - { name: Restart, shell: "echo restarted >> {{ dir }}/log" }
  files:
    one.yml: |
      - { name: Delete the file, shell: "rm {{ item }}", notify: Restart }
      - meta: flush_handlers
  before: mkdir web1/todo; touch web1/todo/1 web1/todo/2
  failsAt: Require the backend
  repair: touch web1/backend
  knows: [cause-is-repaired]
  meant: { web1/log: restarted restarted }

owed-handler-of-vanished-items:
  playbook: *works-off-a-folder
  files:
    one.yml: |
      - { name: Delete the file, shell: "rm {{ item }}", notify: Restart }
  before: mkdir web1/todo; touch web1/todo/1 web1/todo/2
  failsAt: Require the backend
  repair: touch web1/backend
  knows: [cause-is-repaired]
  meant: { web1/log: restarted }
