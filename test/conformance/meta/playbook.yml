- name: end_host
  hosts: [node001, node002]
  tasks:
    - command: "true"
      notify: woken
    - meta: noop
    - meta: flush_handlers
    - command: "true"
      notify: woken
    - meta: end_host
      when: inventory_hostname == 'node001'
    - debug: { msg: who is left }
  handlers:
    - name: woken
      debug: { msg: only on a host that goes on }
- name: end_batch
  hosts: [node001, node002, node003]
  serial: 2
  tasks:
    - debug: { msg: first }
    - meta: end_batch
      when: inventory_hostname == 'node001'
    - debug: { msg: second }
- name: end_play
  hosts: [node001, node002]
  serial: 1
  tasks:
    - debug: { msg: once }
    - block:
        - meta: end_play
      always:
        - debug: { msg: never }
- name: the next play
  hosts: node001
  tasks:
    - debug: { msg: is done }
