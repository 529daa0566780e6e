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

- name: each include notifies its own handler, but 2.20 runs only the last
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    # quorate gives its version as 2.19, and has the results of ansible-core 2.14 here.
    is_2_20: "{{ ansible_version.minor >= 20 }}"
  pre_tasks:
    - set_fact: { ran: [] }
  tasks:
    - { include_role: { name: unit }, vars: { unit: a } }
    - { include_role: { name: unit }, vars: { unit: b } }
    - { include_role: { name: unit }, vars: { unit: c }, when: false }
  post_tasks:
    - assert: { that: "ran == (['restart b'] if is_2_20 else ['restart a', 'restart b'])" }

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
