# Ends with 0 under ansible-playbook and under quorate.
- hosts: web1
  gather_facts: true
  vars_prompt:
    name: sure
    prompt: Go on?
    default: "yes"
  vars:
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
          - nodes | map(attribute='rack') | list | reject('undefined') | map(attribute='row') | list == [1]
          - nodes | map(attribute='rack') | map(attribute='row') | map('default', 0) | list == [1, 0]
          - nodes | map(attribute='rack') | selectattr('row', 'defined') | list | length == 1
          - nodes | map(attribute='rack') | select('undefined') | list | length == 1
          - nodes | map(attribute='rack') | list | last | default('none') == 'none'
          - "['a', 'b'] | map('extract', by_name, 'port') | select('defined') | list == [1]"
          - "[not_set, nic] | select('defined') | first == 'lo'"
    - name: An undefined item that stays is a failure
      debug: { msg: "{{ nodes | map(attribute='rack') | list | default([]) }}" }
      register: kept
      ignore_errors: true
    - assert: { that: kept is failed }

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
