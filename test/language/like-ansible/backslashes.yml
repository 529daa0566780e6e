# Ends with 0 under ansible-playbook and under quorate.
- hosts: web1
  gather_facts: false
  vars:
    word: >-
      {{ 'kv1 kv10' | regex_replace('\bkv1\b', 'kv4') }}
    path: '{{ "c:\temp" }}'
    doubled: '{{ "a1" | regex_replace("\\d", "x") }}'
    mixed: '{% set tab = "\t" %}{{ tab | length }} {{ "\t" | length }}'
  tasks:
    - assert:
        that:
          - word == 'kv4 kv10'
          - path | length == 7
          - doubled == 'a1'
          - mixed == '1 2'
          # A condition is not in braces, so its escapes are processed.
          - '"\t" | length == 1'
