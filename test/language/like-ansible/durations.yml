# Ends with 0 under ansible-playbook and under quorate.
- hosts: web1
  gather_facts: false
  vars:
    is_ansible: "{{ hostvars[inventory_hostname].quorate_address is undefined }}"
    start: "2027-03-01 06:00:00"
    note: "expires in {{ ('2027-03-05 08:00:00' | to_datetime) - (start | to_datetime) }}"
    alone: "{{ ('2027-03-02 06:00:05' | to_datetime) - (start | to_datetime) }}"
    in_statement: "{% set left = ('2027-03-01 16:30:00' | to_datetime) - (start | to_datetime) %}{{ left }}"
  tasks:
    - assert:
        that:
          - note == 'expires in 4 days, 2:00:00'
          - alone | string == '1 day, 0:00:05' and (alone is string) != is_ansible
          - not ((start | to_datetime) - (start | to_datetime))
          - "[('2027-03-03 06:00:09' | to_datetime) - (start | to_datetime)] | string == '[datetime.timedelta(days=2, seconds=9)]'"
          - in_statement | string == '10:30:00' and (in_statement is string) != is_ansible
          - ((start | to_datetime) - (start | to_datetime)) | string == '0:00:00'
          - ((start | to_datetime) - ('2027-03-01 07:00:00' | to_datetime)) ~ '' == '-1 day, 23:00:00'
          - "'%s' | format((start | to_datetime) - ('2027-03-03 07:00:00' | to_datetime)) == '-3 days, 23:00:00'"
          - (('2027-03-01 06:00:01.5' | to_datetime('%Y-%m-%d %H:%M:%S.%f')) - (start | to_datetime)) | string == '0:00:01.500000'
