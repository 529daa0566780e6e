- name: A file of tasks as a play on another host
  hosts: node001
  tasks:
    - include_tasks: { file: look.yml, play_on: node002 }
