# Ends with 0 under ansible-playbook and under quorate.
- hosts: web1
  gather_facts: false
  tasks:
    - add_host: { name: "{{ item }}", groups: restart_order }
      loop: [web2, web1]
- hosts: restart_order
  gather_facts: false
  serial: "1"
  tasks:
    - set_fact: { seen: true }
    - assert: { that: hostvars.web2.seen is defined }
