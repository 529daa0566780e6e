- name: Values
  hosts: alpha
  vars:
    release: 12.0
    member: 13803658152347727308
    priorities: { default: a, "90": b, "15": c }
    ports: { 443: https, 80: http }
  tasks:
    - name: Numbers
      assert:
        that:
          - "'v' ~ release ~ '/' ~ series == 'v12.0/9.0'"
          - (release + 1) | string == '13.0' and (6 / 2) | string == '3.0' and release | int | string == '12'
          - release == 12 and release is float and [release] | to_json == '[12.0]'
          - member | string == '13803658152347727308' and member + 1 == 13803658152347727309
          - "'%x' | format(member) == 'bf9071f4639c75cc'"
          - "'13803658152347727308' | int > 13803658152347727307"
          - "'{:,} {:.1%}'.format(9876543, 0.25) == '9,876,543 25.0%'"
    - name: Maps
      assert:
        that:
          - priorities | list == ['default', '90', '15']
          - ports | list == [443, 80] and 80 in ports and ports[80] == 'http'
          - "ports | combine({22: 'ssh'}) | dictsort | map('first') | list == [22, 80, 443]"
    - name: Texts
      assert:
        that:
          - "'4.18.0-513' is version('4.18.0', '>')"
          - "'4.18.0-rc.1' is version('4.18.0', '<', version_type='semver')"
          - "'etcd-node-1' is match('^[a-z]+(-[a-z0-9]+)*$')"
          - ('2031-07-09 10:00:00' | to_datetime).day == 9
          - lookup('template', 'option.j2') | trim == 'unset, Ansible managed'
    - debug: { msg: "{{ (owner | default({})).name }}" }
      when: (owner | default({})).name is defined
    - set_fact: { kept: { release: "{{ release }}", member: "{{ member }}", 443: https, 80: http } }
    - name: Types stay what they are in facts, inventories and parsed texts
      assert:
        that:
          - "kept | string == \"{'release': 12.0, 'member': 13803658152347727308, 443: 'https', 80: 'http'}\""
          - "weights | string == \"[1.0, 13803658152347727308, {10: 'ten'}]\""
          - printed | from_json | to_json == printed and printed | from_yaml | to_json == printed
          - "[ports | dict2items | items2dict, dict(ports), dict(ports.items()), ports.copy()] | map('list') | unique == [[443, 80]]"
          - query('dict', ports) | map(attribute='key') | list == [443, 80]
          - "[[release, 1] | sum, 2 | pow(3), 9 | root, release | quote, member | quote] | join(' ') == '13.0 8.0 3.0 12.0 ' ~ member"
          - release | type_debug == 'float' and '%04o' | format(permissions) == '0777' and permissions + 1 == 512
      vars:
        printed: '{"id": 13803658152347727308, "9": 2.0, "1": "t"}'
        permissions: 0777
    - name: The values of -e
      assert:
        that:
          - is_wanted is false and umask == 18 and day == '08' and ratio | string == '2.0'
          - label == 'alpha-12.0' and hostvars.beta.own_name == 'beta' and braces | length == 7
    - shell: test "$RELEASE $MEMBER" = '12.0 13803658152347727308'
      environment: { RELEASE: "{{ release }}", MEMBER: "{{ member }}" }
    - name: A single value between statements keeps its type, and text is never parsed
      assert:
        that: [written is not string, serialized is string, trimmed is string, joined is string]
      vars:
        written: "{% if true %}{{ [1] }}{% endif %}"
        serialized: "{% if true %}{{ [1] | to_json }}{% endif %}"
        trimmed: "{% if true %}{{ [1] | to_json | trim }}{% endif %}"
        joined: "{% if true %}[{{ [1] | to_json }}]{% endif %}"
    - name: The JSON text of a variable stays a text between statements
      assert: { that: ["passed_on | from_json == ['a']", "from_map | from_json == ['a']", "word == 'True'"] }
      vars:
        held: "{{ ['a'] | to_json }}"
        texts: { json: "{{ held }}", word: "True" }
        passed_on: "{% if true %} {{- held -}} {% endif %}"
        from_map: "{% if true %}{{ texts.json }}{% endif %}"
        word: "{% if true %}{{ texts.word }}{% endif %}"
    - name: A command runs under a PATH without the system's folders
      shell: test "$PATH" = /nowhere
      environment: { PATH: /nowhere }
    - { command: /bin/true, environment: { PATH: /nowhere }, timeout: 60 }
