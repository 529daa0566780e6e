- name: What is missing fails only where it is reached
  hosts: alpha
  vars: { wanted: false, logs: [{ path: /var/log/site }] }
  roles: [converts, own_module]
  tasks:
    - { include_role: { name: acme.site.firewall }, when: wanted }
    - { include_tasks: tasks/absent.yml, when: wanted }
    - { template: { src: absent.j2, dest: unused }, when: wanted }
    - debug: { msg: "{{ item.owner }} {{ item.mode }}" }
      loop: "{{ logs }}"
      when: item.owner is defined or item.mode is defined
    - { copy: { src: absent.txt, dest: unused }, ignore_errors: true }
    - assert: { that: reply.role == 'own_module' }

- name: What is missing in a branch of a template stops nothing
  hosts: alpha
  vars: { site: { name: north } }
  tasks:
    - template: { src: branches.j2, dest: "{{ playbook_dir }}/branches" }
    - assert: { that: "lookup('file', 'branches') | trim == 'north'" }
