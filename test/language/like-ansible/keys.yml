# Ends with 0 under ansible-playbook and under quorate.
- hosts: web1
  gather_facts: false
  vars: { ports: { 8080: a, 443: b } }
  tasks:
    - assert: { that: 443 in ports }
