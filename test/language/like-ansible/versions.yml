# Ends with 0 under ansible-playbook and under quorate.
- hosts: web1
  gather_facts: false
  tasks:
    - { debug: , when: "'n/a' is version('3.4.4', '>=')", register: r1, ignore_errors: true }
    - { debug: , when: "'3.4.4' is version('unknown', '>=')", register: r2, ignore_errors: true }
    - { debug: , when: "'etcd Version: 3.5.1' is version('3.4.4', '>=')", register: r3, ignore_errors: true }
    - { debug: , when: "'???' is version('3.4.4', '>=')", register: r4, ignore_errors: true }
    - { debug: , when: "'-' is version('3.4.4', '>=')", register: r5, ignore_errors: true }
    - { debug: , when: "' ' is version('3.4.4', '>=')", register: r6, ignore_errors: true }
    - { debug: , when: "'3.x' is version('3.4.4', '>=')", register: r7, ignore_errors: true }
    - { debug: , when: "'3.4.rc1' is version('3.4.4', '>=')", register: r8, ignore_errors: true }
    - { debug: , when: "'n/a' is version('3.4.4', '>=', version_type='strict')", register: r9, ignore_errors: true }
    - { debug: , when: "'n/a' is version('3.4.4', '>=', version_type='semver')", register: r10, ignore_errors: true }
    - { debug: , when: "'n/a' is version('3.4.4', '>=', version_type='pep440')", register: r11, ignore_errors: true }
    - { debug: , when: "'latest' is version('stable', '>=', version_type='semver')", register: r12, ignore_errors: true }
    - assert:
        that:
          - "[r1, r2, r3, r4, r5, r6, r7, r8, r9, r10, r11, r12] | reject('failed') | list == []"
          - "'4.x' is version('3.4.4', '>')"
          - "'3.4.4-rc1' is version('3.4.4', '>')"
          - "'1.2~rc1' is version('1.2-1', '>')"
          - "'RELEASE.2024' is version('RELEASE.2023', '>')"
          - "'1.0.post1' is version('1.0', '>', version_type='pep440')"
