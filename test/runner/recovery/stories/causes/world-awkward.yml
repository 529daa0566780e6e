# More stories whose cause is in the world.

# The first host has a full disk. After that repair, the check of a later batch misses a volume.
two-causes-in-growing-batches:
  playbook: |
    - hosts: web
      serial: [1, 2]
      gather_facts: false
      pre_tasks:
        - { name: Drain, shell: "echo drained-{{ inventory_hostname }} >> {{ dir }}/log" }
      tasks:
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Unpack, shell: "test ! -e {{ dir }}/full" }
        - { name: Look for the volume, stat: { path: "{{ dir }}/volume" }, register: volume }
        - { name: Require the volume, assert: { that: volume.stat.exists } }
      post_tasks:
        - { name: Undrain, shell: "echo serving-$(cat {{ dir }}/live) >> {{ dir }}/log" }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  before: touch web1/full; mkdir web1/volume web2/volume
  failsAt: Unpack
  repair: rm web1/full
  knows: [cause-is-repaired]
  later: { repair: mkdir web3/volume, knows: [cause-is-repaired] }
  meant:
    web1/log: drained-web1 serving-new
    web2/log: drained-web2 serving-new
    web3/log: drained-web3 serving-new

# One host checks what all of them have read, and the lagging host is another one.
lagging-replica-checked-through-hostvars:
  playbook: |
    - hosts: web
      gather_facts: false
      any_errors_fatal: true
      tasks:
        - { name: Freeze the writes, shell: "echo frozen >> {{ dir }}/log" }
        - { name: Read the lag, slurp: { src: "{{ dir }}/lag" }, register: lag }
        - name: Require that nobody lags
          assert: { that: "hostvars[item].lag.content | b64decode | int == 0" }
          loop: "{{ groups.web }}"
          run_once: true
        - { name: Switch over, shell: "echo switched >> {{ dir }}/log" }
  before: echo 0 | tee web1/lag > web2/lag; echo 90 > web3/lag
  failsAt: Require that nobody lags
  repair: echo 0 > web3/lag
  knows: [cause-is-repaired]
  meant: { web1/log: frozen switched, web2/log: frozen switched, web3/log: frozen switched }

# The handler is forced at the failure. A later task notifies it again, and uses a temporary folder from before.
forced-handler-and-a-temporary-folder:
  playbook: |
    - hosts: web1
      gather_facts: false
      force_handlers: true
      tasks:
        - { name: Create a work folder, tempfile: { state: directory, path: "{{ dir }}" }, register: work }
        - { name: Set the uploads aside, command: "mv {{ dir }}/uploads {{ work.path }}/" }
        - { name: Write the settings, copy: { dest: "{{ dir }}/conf", content: new }, notify: Restart }
        - { name: Wait for the new disk, wait_for: { path: "{{ dir }}/disk", timeout: 1 } }
        - { name: Put the uploads on it, command: "mv {{ work.path }}/uploads {{ dir }}/disk/" }
        - { name: Name the disk, shell: "echo ' disk' >> {{ dir }}/conf", notify: Restart }
      handlers:
        - { name: Restart, command: "cp {{ dir }}/conf {{ dir }}/live" }
  before: echo photos > web1/uploads
  failsAt: Wait for the new disk
  repair: mkdir web1/disk
  knows: [cause-is-repaired]
  meant: { web1/disk/uploads: photos, web1/live: new disk }

# The check is a `fail` in an included file, and loops over the results of a loop.
missing-key-found-by-a-looped-fail:
  playbook: |
    - hosts: web1:web2
      gather_facts: false
      tasks:
        - { name: Show the maintenance page, command: "mv {{ dir }}/live {{ dir }}/live.paused" }
        - { name: Look for the keys, stat: { path: "{{ dir }}/{{ item }}.key" }, loop: [shop, blog], register: found }
        - { name: Check the keys, include_tasks: check.yml }
        - { name: Renew, shell: "echo renewed >> {{ dir }}/log" }
        - { name: Hide the maintenance page, command: "mv {{ dir }}/live.paused {{ dir }}/live" }
  files:
    check.yml: |
      - name: Refuse a missing key
        fail: { msg: "{{ item.item }} has no key" }
        when: not item.stat.exists
        loop: "{{ found.results }}"
  before: touch web1/shop.key web1/blog.key web2/shop.key
  failsAt: Refuse a missing key
  repair: touch web2/blog.key
  knows: [cause-is-repaired]
  meant: { web1/log: renewed, web2/log: renewed, web1/live: old, web2/live: old }

# The check compares a reading from before the restart with one from after it. The service was only slow to start.
slow-start-between-two-readings:
  playbook: |
    - hosts: db
      gather_facts: false
      tasks:
        - { name: Read the old version, command: "cat {{ dir }}/live", register: was, changed_when: false }
        - { name: Install, copy: { dest: "{{ dir }}/conf", content: new } }
        - { name: Ask for a restart, shell: "echo restart >> {{ dir }}/log" }
        - { name: Read the new version, command: "cat {{ dir }}/live", register: is_now, changed_when: false }
        - { name: Require another version, assert: { that: is_now.stdout != was.stdout } }
        - { name: Note the way back, copy: { dest: "{{ dir }}/previous", content: "{{ was.stdout }}" } }
  failsAt: Require another version
  repair: cp db1/conf db1/live
  knows: [cause-is-repaired]
  meant: { db1/previous: old, db1/log: restart }
