# The repository is itself the role.
- hosts: web1
  gather_facts: false
  roles:
    - role: "{{ playbook_dir }}"
  tasks:
    - assert: { that: noted }
