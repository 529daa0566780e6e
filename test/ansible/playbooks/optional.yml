- name: What is missing fails only where it is reached
  hosts: alpha
  vars: { wanted: false }
  roles: [converts, own_module]
  tasks:
    - { include_role: { name: acme.site.firewall }, when: wanted }
    - { include_tasks: tasks/absent.yml, when: wanted }
    - { template: { src: absent.j2, dest: unused }, when: wanted }
    - { copy: { src: absent.txt, dest: unused }, ignore_errors: true }
    - assert: { that: reply.role == 'own_module' }
