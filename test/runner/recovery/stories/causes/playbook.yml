# The mistake is in the playbook or in one of its inputs, and the user edits that file.

# The failed task itself has a typo. The migration before it must not run again, and the restart is still owed.
typo-after-a-migration:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Migrate, shell: "echo migrated >> {{ dir }}/log" }
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Keep a copy, command: "cp --preserv-all {{ dir }}/conf {{ dir }}/conf.saved" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  failsAt: Keep a copy
  repair: sed -i s/--preserv-all/--preserve=all/ site.yml
  knows: [cause-is-repaired, edit-spares-completed-tasks]
  meant: { db1/log: migrated, db1/live: new, db1/conf.saved: new }

# A variable of the play is wrong, and a completed task has written it. An earlier task must not run again.
wrong-variable-after-an-append:
  playbook: |
    - hosts: web1
      gather_facts: false
      vars: { workers: 0 }
      tasks:
        - { name: Open the ticket, shell: "echo opened >> {{ dir }}/log" }
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: "workers={{ workers }}" }, notify: Restart }
        - { name: Test the settings, command: "grep -q workers=[1-9] {{ dir }}/conf", changed_when: false }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  failsAt: Test the settings
  repair: "sed -i 's/workers: 0/workers: 4/' site.yml"
  knows: [cause-is-repaired, edit-must-reach-completed-tasks]
  meant: { web1/live: workers=4, web1/log: opened }

# A file of variables names a release that does not exist. The certificate before it still needs its reload.
wrong-version-in-a-vars-file:
  playbook: |
    - hosts: web1:web2
      gather_facts: false
      vars_files: [versions.yml]
      tasks:
        - { name: Install the certificate, copy: { dest: "{{ dir }}/cert", content: renewed }, notify: Reload the proxy }
        - { name: Note the version, copy: { dest: "{{ dir }}/version", content: "{{ version }}" } }
        - { name: Install the release, command: "cp {{ playbook_dir }}/mirror/{{ version }} {{ dir }}/app" }
      handlers:
        - { name: Reload the proxy, command: "cp {{ dir }}/cert {{ dir }}/live" }
  files:
    versions.yml: "version: v21\n"
    mirror/v2.1: second
  failsAt: Install the release
  repair: sed -i s/v21/v2.1/ versions.yml
  knows: [cause-is-repaired, edit-must-reach-completed-tasks]
  meant: { web1/version: v2.1, web2/version: v2.1, web1/app: second, web1/live: renewed, web2/live: renewed }

# A template lacks a semicolon, which the handler finds at the first host of a rolling change.
broken-template-found-by-the-handler:
  playbook: |
    - hosts: web
      serial: 1
      gather_facts: false
      tasks:
        - { name: Note the visit, shell: "echo visited >> {{ dir }}/log" }
        - { name: Write the settings, template: { src: conf.j2, dest: "{{ dir }}/conf" }, notify: Restart }
      handlers:
        - { name: Restart, shell: "cd {{ dir }} && grep -q ';$' conf && cp conf live" }
  files:
    templates/conf.j2: "name {{ inventory_hostname }}\n"
  failsAt: Restart
  repair: sed -i 's/$/;/' templates/conf.j2
  knows: [cause-is-repaired, edit-must-reach-completed-tasks]
  meant: { web1/live: name web1;, web2/live: name web2;, web3/live: name web3;, web1/log: visited, web2/log: visited }

# A script is copied and then run. The corrected script must reach the host.
broken-script-that-was-copied:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Copy the script, copy: { src: tidy.sh, dest: "{{ dir }}/tidy.sh" } }
        - { name: Run the script, command: { cmd: sh tidy.sh, chdir: "{{ dir }}" } }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  files:
    files/tidy.sh: "ehco tidied >> log\n"
  failsAt: Run the script
  repair: sed -i s/ehco/echo/ files/tidy.sh
  knows: [cause-is-repaired, edit-must-reach-completed-tasks]
  meant: { db1/log: tidied, db1/live: new }

# One host has a wrong port in the inventory. The other hosts are finished, and are not restarted again.
wrong-port-of-one-host:
  playbook: |
    - hosts: web
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: "port={{ port | default(80) }}" }, notify: Restart }
        - { name: Test the settings, command: "grep -qE '^port=[0-9]+$' {{ dir }}/conf", changed_when: false }
        - { name: Register the host, shell: "echo registered >> {{ dir }}/log" }
      handlers:
        - { name: Restart, shell: "cd {{ dir }} && cp conf live && echo restarted >> log" }
  before: sed -i 's/^web2$/web2 port=8o8o/' hosts
  failsAt: Test the settings
  repair: sed -i s/8o8o/8080/ hosts
  knows: [cause-is-repaired, edit-must-reach-completed-tasks]
  meant: { web2/live: port=8080, web1/log: registered restarted, web2/log: registered restarted, web3/log: registered restarted }

# A file is included for each site, and one of its tasks names the wrong folder.
wrong-path-in-an-included-file:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Set up each site, include_tasks: one-site.yml, loop: [shop, blog] }
      handlers:
        - { name: Reload, shell: "cd {{ dir }} && ls enabled > live" }
  files:
    one-site.yml: |
      - { name: Reserve the name, shell: "echo {{ item }} >> {{ dir }}/log", notify: Reload }
      - { name: Enable the site, command: "touch {{ dir }}/enabeld/{{ item }}" }
  before: mkdir web1/enabled
  failsAt: Enable the site
  repair: sed -i s/enabeld/enabled/ one-site.yml
  knows: [cause-is-repaired, edit-spares-completed-tasks]
  meant: { web1/log: shop blog, web1/live: blog shop }

# The second of two roles has a wrong default. The first role has done work that must not be repeated.
wrong-default-of-a-role:
  playbook: |
    - hosts: db
      gather_facts: false
      roles: [schema, cache]
  files:
    roles/schema/tasks/main.yml: |
      - { name: Migrate, shell: "echo migrated >> {{ dir }}/log", notify: Refresh the views }
    roles/schema/handlers/main.yml: |
      - { name: Refresh the views, shell: "echo refreshed >> {{ dir }}/log" }
    roles/cache/defaults/main.yml: "cache_size: lots\n"
    roles/cache/tasks/main.yml: |
      - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: "size={{ cache_size }}" } }
      - { name: Start the cache, shell: "cd {{ dir }} && grep -q 'size=[0-9]' conf && cp conf live" }
  failsAt: Start the cache
  repair: sed -i s/lots/512/ roles/cache/defaults/main.yml
  knows: [cause-is-repaired, edit-must-reach-completed-tasks]
  meant: { db1/live: size=512, db1/log: migrated refreshed }

# The author forgot to create a folder, and inserts that task before the failed one.
forgotten-task-is-inserted:
  playbook: |
    - hosts: web1:web2
      gather_facts: false
      tasks:
        - { name: Stop, file: { path: "{{ dir }}/live", state: absent }, register: stop }
        - { name: Rotate the log, shell: "echo rotated >> {{ dir }}/log" }
        - { name: Archive the settings, command: "cp {{ dir }}/conf {{ dir }}/archive/conf" }
        - { name: Start, command: "cp {{ dir }}/conf {{ dir }}/live", when: stop is changed }
  failsAt: Archive the settings
  repair: |
    sed -i '/Archive the settings/i\    - { name: Create the archive, file: { path: "{{ dir }}/archive", state: directory } }' site.yml
  knows: [cause-is-repaired, edit-spares-completed-tasks]
  meant: { web1/log: rotated, web1/archive/conf: old, web1/live: old, web2/live: old }

# A task calls a program that the hosts no longer have, and the author removes it.
obsolete-task-is-removed:
  playbook: |
    - hosts: web1
      gather_facts: false
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Count the release, shell: "echo counted >> {{ dir }}/log" }
        - { name: Tell the old monitor, command: "{{ dir }}/old-monitor --deploying" }
        - { name: Clear the cache, shell: "echo cleared >> {{ dir }}/log" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  failsAt: Tell the old monitor
  repair: sed -i '/old monitor/d' site.yml
  knows: [cause-is-repaired, edit-spares-completed-tasks]
  meant: { web1/live: new, web1/log: counted cleared }
