# Ends with 0 under ansible-playbook and under quorate.
- hosts: web1
  gather_facts: false
  vars:
    one: "a\n"
    two: "a\n\n"
    alone: "{{ one }}\n"
    after_text: "x{{ one }}\n"
    without_own: "x{{ 'a' }}\n"
    more_than_source: "{{ two }}\n"
    two_in_source: "{{ one }}\n\n"
    both_have_two: "x{{ two }}\n\n"
    trimmed: "{{ 'a' -}}\n"
    after_comment: "{{ one }}{# why #}\n"
    below_comment: "x\n{# why #}\n{{ one }}"
    only_comment: "{# why #}\nx\n"
    in_statement: "{% if true %}{{ one }}{% endif %}\n"
    in_the_middle: "{{ one }}\nb\n"
    three: 3
    computed: "{{ [1, 2, 3] | length }}\n"
    of_variable: "{{ three }}\n"
    for_windows: "a\r\n{{ one }}\r\n"
    block: |
      x
      {{ {'a': 1} | to_nice_yaml }}
  tasks:
    - copy: { dest: "{{ playbook_dir }}/line-breaks.conf", content: "{{ {'a': 1} | to_nice_yaml }}\n" }
      register: written
    - wait_for: { timeout: "{{ three - 3 }}\n" }
      retries: "{{ three - 2 }}\n"
      until: true
    - assert:
        that:
          - written.size == 5
          - alone == 'a\n'
          - after_text == 'xa\n'
          - without_own == 'xa\n'
          - more_than_source == 'a\n\n'
          - two_in_source == 'a\n\n'
          - both_have_two == 'xa\n\n\n'
          - trimmed == 'a\n'
          - after_comment == 'a\n'
          - below_comment == 'x\na\n'
          - only_comment == 'x\n'
          - computed == 3
          - of_variable == 3
          - for_windows == 'a\na\n'
          - in_statement == 'a\n'
          - in_the_middle == 'a\n\nb\n'
          - "block == 'x\\na: 1\\n'"
