- name: A long ID and a whole float stay exact in modules and plugins
  hosts: alpha
  gather_facts: false
  vars:
    id: 10276657743932975437
    both: ["{{ id }}", 2.0]
    written: "[10276657743932975437, 2.0]"
    by_number: { 443: a, 80: b, 10276657743932975437: c, "22": d, n1: { 2: e } }
  tasks:
    - { mirror: { data: "{{ both }}", number: "{{ id }}" }, register: returned }
    - { debug: { msg: "{{ both }}" }, register: said }
    - { debug: { var: both }, register: shown }
    - { debug: { var: by_number }, register: shown_keys }
    - { fail: { msg: "{{ both }}" }, register: refused, ignore_errors: true }
    - { fail: { msg: "{{ id }}" }, register: refused_id, ignore_errors: true }
    - { assert: { that: false, fail_msg: [one, two] }, register: asserted, ignore_errors: true }
    - { set_fact: { kept: "{{ both }}" }, register: stored }
    - { command: "true", loop: "{{ both }}", register: looped }
    - { command: test -e ready, when: waits | default(false) }
    - assert:
        that:
          - returned.number - id == 0
          - returned.data | string == written
          - ansible_facts.mirrored | string == written
          - said.msg | string == written
          - shown.both | string == written
          - shown_keys.by_number | string == by_number | string
          - refused.msg | string == written
          - refused_id.msg is integer and refused_id.msg == id
          - asserted.msg == ['one', 'two']
          - stored.ansible_facts.kept | string == written
          - looped.results | map(attribute='item') | list | string == written
          - both | same | string == written
          - both | map('same') | list | string == written
          - by_number | key_types == ['int', 'int', 'int', 'str', 'str']
          - by_number | same | string == by_number | string
