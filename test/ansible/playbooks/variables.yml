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
      with_first_found: ["{{ nowhere }}.yml", "{{ place }}/count.yml"]
      vars: { place: tasks }
    - name: An undefined name is left out
      assert: { that: "item | basename == 'later.yml'" }
      with_first_found: [{ files: ["{{ nowhere }}.yml", later.yml], paths: [tasks] }, tasks/count.yml]
    - include_tasks: tasks/count.yml
      args: { apply: { tags: [counted] } }
    - assert: { that: count | int == 4 }
      loop_control: { label: unused }

- name: The conditions of meta
  hosts: alpha
  tasks:
    - { command: "true", notify: count }
    - { block: [meta: flush_handlers], when: is_wanted }
    - assert: { that: is_handled is not defined }
    - { meta: flush_handlers, when: is_due, vars: { is_due: true } }
    - { meta: end_host, when: is_over, vars: { is_over: "{{ is_handled }}" } }
    - fail:
  handlers:
    - { name: count, set_fact: { is_handled: true } }

- name: Expressions for the options of include_vars
  hosts: alpha
  vars: { system: Linux }
  tasks:
    - include_vars: { file: Linux.yml, name: "of_{{ item }}" }
      loop: [one, two]
    - include_vars: { dir: vars, files_matching: "{{ system }}", name: chosen }
    - assert: { that: ["of_one == of_two == chosen == {'kernel_family': 'penguin'}", kernel_family is not defined] }
    - include_vars: { file: Linux.yml, name: "{{ absent | default(omit) }}" }
    - assert: { that: kernel_family is defined }

- name: With `name`, the keys of include_vars need not be names of variables
  hosts: alpha
  tasks:
    - include_vars: { file: sysctl.yml, name: sysctl }
    - assert: { that: ["sysctl['net.ipv4.ip_forward'] == 1", "sysctl['max-size'] | int == 2", "sysctl.groups == ['adm']"] }
