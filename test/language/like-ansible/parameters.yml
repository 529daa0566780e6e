- hosts: localhost
  connection: local
  gather_facts: false
  vars:
    subject: node
    words: { msg: from args }
    place: { chdir: /tmp }
    note: { dest: "{{ playbook_dir }}/note", content: text, mode: "0640" }
  tasks:
    - debug:
      args: "{{ words }}"
      register: given
    - debug: { msg: own }
      args: "{{ words }}"
      register: own
    - command: pwd
      args: "{{ place }}"
      register: folder
    - copy:
      args: "{{ note }}"
    - template: { src: "{{ playbook_dir }}/note", dest: "{{ playbook_dir }}/rendered", mode: preserve }
      register: rendered
    - name: "{{ inventory_hostname, inventory_hostname_short }}"
      ping:
    - debug: { msg: "{{ node }} {{ ansible_loop_var }}" }
      loop: [a]
      loop_control: { loop_var: "{{ subject }}" }
      register: looped
    - assert:
        that:
          - looped.results[0].msg == 'a node'
          - looped.results[0].node == 'a'
          - given.msg == 'from args'
          - own.msg == 'own'
          - folder.stdout == '/tmp'
          - rendered.mode == '0640'
