# Ends with 0 under ansible-playbook and under quorate.
- hosts: web1
  gather_facts: true
  vars_prompt:
    name: sure
    prompt: Go on?
    default: "yes"
  vars:
    is_ansible: "{{ hostvars[inventory_hostname].quorate_address is undefined }}"
    nic: lo
    nodes: [{ name: a, rack: { row: 1 } }, { name: b }]
    by_name: { a: { port: 1 }, b: {} }
  handlers:
    - { name: restart red, set_fact: { red: true } }
    - { name: restart blue, set_fact: { blue: true } }
    - { name: restart green, set_fact: { green: true } }
  tasks:
    - name: Undefined items can be dropped or replaced
      assert:
        that:
          - nodes | map(attribute='rack.row') | select('defined') | list == [1]
          - nodes | map(attribute='rack') | map(attribute='row') | map('default', 0) | list == [1, 0]
          - nodes | map(attribute='rack') | selectattr('row', 'defined') | list | length == 1
          - nodes | map(attribute='rack') | list | last | default('none') == 'none'
          - "['a', 'b'] | map('extract', by_name, 'port') | select('defined') | list == [1]"
          - "[not_set, nic] | select('defined') | first == 'lo'"
    - name: The test `undefined` accepts an undefined item, except in Ansible
      debug: { msg: "{{ nodes | map(attribute='rack') | list | reject('undefined') | map(attribute='row') | list }}" }
      register: rejected
      ignore_errors: true
    - debug: { msg: "{{ nodes | map(attribute='rack') | select('undefined') | list | length }}" }
      register: selected
      ignore_errors: true
    - assert: { that: [rejected is failed, selected is failed] }
      when: is_ansible
    - assert: { that: ["rejected.msg == [1]", selected.msg | int == 1] }
      when: not is_ansible
    - name: The filter `default` replaces a whole list that has an undefined item
      debug: { msg: "{{ nodes | map(attribute='rack') | list | default([]) }}" }
      register: kept
      ignore_errors: true
    - assert: { that: "kept.msg == []" }

    - name: Patterns work on long output
      command: seq 1 200000
      register: numbers
      no_log: true
      throttle: "{% if nic %}1{% else %}2{% endif %}"
      timeout: "60"
    - assert:
        that:
          - numbers.stdout is search('199999')
          - numbers.stdout | regex_replace('0', 'o') | length == numbers.stdout | length
          - numbers.stdout | regex_findall('99999') | length == 2

    - name: Parameters can follow the name of a module
      local_action: { module: command pwd, chdir: /tmp }
      register: folder
    - assert: { that: folder.stdout == '/tmp' }

    - name: A fact can have a computed name
      assert:
        that:
          - lookup('vars', 'ansible_' ~ nic).ipv4.address == '127.0.0.1'
          - hostvars[inventory_hostname]['ansible_' + nic].ipv4.address == '127.0.0.1'
          - sure == 'yes'

    - name: If one item makes a change, each item that ran notifies its handler
      command: "true"
      loop: [red, blue, green]
      when: item != 'green'
      changed_when: item == 'red'
      notify: "restart {{ item }}"
    - meta: flush_handlers
    - assert: { that: [red, blue, green is undefined] }
