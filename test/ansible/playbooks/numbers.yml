- name: A long ID and a whole float stay exact in modules and plugins
  hosts: alpha
  gather_facts: false
  vars:
    id: 10276657743932975437
    both: ["{{ id }}", 2.0]
    written: "[10276657743932975437, 2.0]"
  tasks:
    - { mirror: { data: "{{ both }}", number: "{{ id }}" }, register: returned }
    - { debug: { msg: "{{ both }}" }, register: said }
    - { set_fact: { kept: "{{ both }}" }, register: stored }
    - { command: "true", loop: "{{ both }}", register: looped }
    - { command: test -e ready, when: waits | default(false) }
    - assert:
        that:
          - returned.number - id == 0
          - returned.data | string == written
          - ansible_facts.mirrored | string == written
          - said.msg | string == written
          - stored.ansible_facts.kept | string == written
          - looped.results | map(attribute='item') | list | string == written
          - both | same | string == written
          - both | map('same') | list | string == written
