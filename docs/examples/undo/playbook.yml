- name: Changes that are taken back after a failure
  hosts: node001
  tasks:
    - name: Announce the maintenance
      block:
        - copy: { dest: "{{ scratch }}/motd", content: "closed for maintenance\n" }
      undo:
        - file: { path: "{{ scratch }}/motd", state: absent }
    - command: "false"
    - meta: clear_undo
