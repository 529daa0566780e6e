- hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - { command: "true", register: never, until: false, retries: 2, delay: 0, ignore_errors: true }
    - { command: "false", register: excused, until: false, retries: 2, delay: 0, failed_when: false, ignore_errors: true }
    - { command: "true", register: last, until: last.attempts == 3, retries: 2, delay: 0 }
    - assert: { that: [never.attempts == 2, excused.attempts == 2, last.attempts == 3] }
