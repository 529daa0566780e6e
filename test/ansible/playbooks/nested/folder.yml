- name: Local commands begin beside their playbook
  hosts: alpha
  tasks:
    - command: test -f folder.yml
