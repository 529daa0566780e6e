# Fails, because Ansible keeps the string. So does quorate, and it says so before the run.
- hosts: web1
  gather_facts: false
  tasks:
    - command: echo '["node001", "node002"]'
      register: listed
    - set_fact: { nodes: "{{ listed.stdout }}" }
    - assert: { that: nodes | length == 2 }
