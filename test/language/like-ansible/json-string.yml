# Ends with 0 under ansible-core 2.14. Version 2.20 keeps the string. So does quorate, and it says so before the run.
- hosts: web1
  gather_facts: false
  tasks:
    - command: echo '["node001", "node002"]'
      register: listed
    - set_fact: { nodes: "{{ listed.stdout }}" }
    - assert: { that: nodes | length == 2 }
