# Ends with 0 under quorate. Ansible cannot store the variable.
- hosts: web1
  gather_facts: false
  tasks:
    - set_fact: { left: "{{ ('2027-03-05 08:00:00' | to_datetime) - ('2027-03-01 06:00:00' | to_datetime) }}" }
    - assert: { that: [left.days == 4, "left['seconds'] == 7200", left.total_seconds() == 352800] }
