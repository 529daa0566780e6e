# yaml-language-server: $schema=file:///opt/quorate/dist/schemas/playbook.schema.json
# starter: what it is for, in one sentence.
#
#   quorate run starter.yml -e folder=/var/tmp/starter
- name: starter
  hosts: all
  params:
    folder:
      description: The folder to create
      type: string
      pattern: ^/
      default: /tmp/starter
  tasks:
    - name: There is {{ folder }}
      file:
        path: "{{ folder }}"
        state: directory
        mode: "0755"
      register: made

    - name: Say whether it was there
      debug:
        msg: "{{ folder }} {{ 'is new' if made.changed else 'was there' }} on {{ inventory_hostname }}"
