- name: what the rest of a play sees of its roles
  hosts: node001
  pre_tasks:
    - name: before them
      debug:
        msg: "{{ named_var }}, {{ named_default }}, {{ of_entry | default('-') }}, {{ imported_var }}, {{ public_var | default('-') }}, {{ included_var | default('-') }}, {{ late_var | default('-') }}"
  roles:
    - { role: named, vars: { of_entry: entry } }
  tasks:
    - name: before an import_role with vars
      debug: { msg: "{{ given_var | default('-') }}" }
    - import_role: { name: imported }
      vars: { given_var: given }
    - include_role: { name: included }
    - include_role: { name: public, public: true }
    - name: after them
      debug:
        msg: "{{ public_var }}, {{ public_default }}, {{ included_var | default('-') }}, {{ late_var | default('-') }}"
    - include_tasks: late.yml
    - name: after an include that imports one
      debug: { msg: "{{ late_var }}" }
- name: the next play
  hosts: node001
  tasks:
    - name: sees nothing of them
      debug: { msg: "{{ named_var | default('-') }} {{ public_var | default('-') }}" }
