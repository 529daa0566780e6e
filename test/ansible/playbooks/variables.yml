- name: Files of variables
  hosts: alpha
  gather_facts: true
  vars_files: ["vars/{{ ansible_system }}.yml"]
  roles:
    - per_system
    - { role: "{{ playbook_dir }}/roles/expects_extra", origin: parameter }
  tasks:
    - assert: { that: "kernel_family == 'penguin' and picked == 'vars of the role' and from_role_folder" }

- name: Includes
  hosts: alpha
  tasks:
    - set_fact: { stage: early }
    - include_tasks: tasks/later.yml
      vars: { described: "stage {{ stage }}" }
    - include_tasks: "{{ item }}"
      with_first_found: ["{{ place }}/count.yml"]
      vars: { place: tasks }
    - include_tasks: tasks/count.yml
      args: { apply: { tags: [counted] } }
    - assert: { that: count | int == 4 }
      loop_control: { label: unused }
