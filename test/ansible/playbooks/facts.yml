- name: Facts that only Ansible gathers
  hosts: alpha
  gather_facts: true
  tasks:
    - assert:
        that:
          - ansible_facts.devices is mapping and ansible_apparmor.status is string
          - ansible_facts['userspace_bits'] in ['32', '64'] and ansible_is_chroot is boolean
          - ansible_facts.real_user_id is number and ansible_date_time.iso8601_micro is not search('000000Z')
          - ansible_facts.ansible_local == ansible_local
    - getent: { database: passwd, key: root }
    - assert: { that: "getent_passwd.root[1] == '0'" }

- name: The name of summer time is the same all year, in both hemispheres
  hosts: alpha
  tasks:
    - setup: { gather_subset: ["!all"] }
      environment: { TZ: "{{ item }}" }
      loop: ["CET-1CEST,M3.5.0,M10.5.0/3", "AEST-10AEDT,M10.1.0,M4.1.0/3", "JST-9"]
      register: zones
    - assert:
        that: zones.results | map(attribute='ansible_facts.ansible_date_time.tz_dst') | list == ['CEST', 'AEDT', 'JST']
