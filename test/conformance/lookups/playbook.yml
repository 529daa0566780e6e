- name: lookups and the loops made of them
  hosts: node001
  gather_facts: false
  vars:
    ports: { client: 2379, peer: 2380 }
    entry: "{{ ports.nothing }}"
    braces: "{{ '' }}{\"a\": 1}"
  tasks:
    - name: a map as the only item
      debug: { msg: "{{ item }}" }
      with_items: "{{ ports }}"
    - name: a map with its index
      debug: { msg: "{{ item }}" }
      with_indexed_items: "{{ ports }}"
    - name: backwards by mistake
      debug: { msg: "{{ item }}" }
      with_sequence: start=1 end=0
      ignore_errors: true
      register: backwards
    - debug: { msg: "{{ backwards.msg }}" }
    - name: a value that leads to nothing
      debug: { msg: "{{ entry | default('nothing') }}" }
    - name: text that is parsed as a map
      debug: { msg: "{{ (braces | from_json).a }}" }
    - name: what a lookup that fails leaves
      debug: { msg: "[{{ lookup('file', 'gone', errors='ignore') }}] {{ query('file', 'gone', errors='ignore') }}" }
    - include_role: { name: reads }
