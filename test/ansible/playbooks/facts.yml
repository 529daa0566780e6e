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
