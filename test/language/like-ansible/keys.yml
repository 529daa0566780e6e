# Ends with 0 under ansible-playbook and under quorate.
- hosts: web1
  gather_facts: false
  vars: { ports: { 8080: a, 443: b } }
  tasks:
    - assert: { that: 443 in ports }
    - assert: { that: (body | from_json).count == 2 }
      vars: { body: '{"count": {{ ports | length }}}' }
    - assert: { that: item.key > 80 }
      loop: "{{ ports | dict2items }}"
    - assert: { that: item.key > 80 }
      with_dict: "{{ ports }}"
    - assert: { that: item.key > 80 }
      loop: "{{ dict([[443, 'a']]) | dict2items }}"
    - assert: { that: item > 80 }
      loop: "{{ ports.keys() | list }}"
    - assert: { that: ["names | first is number", "names[10276657743932975437] == 'a'"] }
      vars: { names: { 10276657743932975437: a } }
