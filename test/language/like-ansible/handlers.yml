- name: the vars of the include, above those of the role
  hosts: localhost
  connection: local
  gather_facts: false
  pre_tasks:
    - set_fact: { ran: [] }
  tasks:
    - { include_role: { name: unit }, vars: { unit: a, verb: reload } }
  post_tasks:
    - assert: { that: "ran == ['reload a']" }

- name: each include notifies its own handler, but Ansible runs only the last
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    is_ansible: "{{ hostvars[inventory_hostname].quorate_address is undefined }}"
  pre_tasks:
    - set_fact: { ran: [] }
  tasks:
    - { include_role: { name: unit }, vars: { unit: a } }
    - { include_role: { name: unit }, vars: { unit: b } }
    - { include_role: { name: unit }, vars: { unit: c }, when: false }
  post_tasks:
    - assert: { that: "ran == (['restart b'] if is_ansible else ['restart a', 'restart b'])" }

- name: of a loop, the last item counts
  hosts: localhost
  connection: local
  gather_facts: false
  pre_tasks:
    - set_fact: { ran: [] }
  tasks:
    - { include_role: { name: unit }, vars: { unit: "{{ item }}" }, loop: [a, b] }
  post_tasks:
    - assert: { that: "ran == ['restart b']" }

- name: the vars of a block around the include
  hosts: localhost
  connection: local
  gather_facts: false
  pre_tasks:
    - set_fact: { ran: [] }
  tasks:
    - { block: [include_role: { name: unit }], vars: { unit: a } }
  post_tasks:
    - assert: { that: "ran == ['restart a']" }

- name: the vars of an outer include
  hosts: localhost
  connection: local
  gather_facts: false
  pre_tasks:
    - set_fact: { ran: [] }
  tasks:
    - { include_role: { name: outer }, vars: { unit: a } }
  post_tasks:
    - assert: { that: "ran == ['restart a']" }

- name: the handler of a dependency
  hosts: localhost
  connection: local
  gather_facts: false
  pre_tasks:
    - set_fact: { ran: [] }
  tasks:
    - { include_role: { name: dependent }, vars: { unit: a } }
  post_tasks:
    - assert: { that: "ran == ['restart a']" }
