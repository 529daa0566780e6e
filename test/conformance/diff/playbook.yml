- name: diff
  hosts: node001
  tasks:
    - name: with the modes before and after
      file: { path: "{{ scratch }}/a", state: directory, mode: "0700" }
    - name: without
      file: { path: "{{ scratch }}/a", state: directory, mode: "0750" }
      diff: false
    - name: by an expression
      file: { path: "{{ scratch }}/a", state: directory, mode: "0700" }
      diff: "{{ not is_private }}"
      vars: { is_private: true }
