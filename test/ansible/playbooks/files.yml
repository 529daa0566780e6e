- name: Files
  hosts: alpha
  vars:
    out: "{{ playbook_dir }}/out"
    settings: { on_disk: true, sizes: [1, null], name: "é" }
  tasks:
    - shell: mkdir -p out/tree/closed; chmod 700 out/tree/closed; cd out; touch tree/run key; chmod 755 tree/run
    - copy: { src: "{{ out }}/tree/", dest: "{{ out }}/twin", remote_src: true }
    - file: { src: "{{ out }}/key", dest: "{{ out }}/link", state: link, mode: "0640" }
    - copy: { dest: "{{ out }}/binary", content: "{{ 'gP8A' | b64decode }}" }
    - copy: { dest: "{{ out }}/json", content: "{{ settings }}" }
    - copy: { dest: "{{ out }}/header", content: "Ansible managed\n" }
    - template: { src: header.j2, dest: "{{ out }}/header" }
      register: header
    - fetch: { src: "{{ out }}/json", dest: "{{ out }}/fetched", flat: true, mode: "0600" }
    - script: noop.sh
      args: { creates: "{{ out }}" }
      register: prevented
    - shell: cd out; stat -c %a twin/closed twin/run key; base64 binary; cat json
      register: seen
    - assert:
        that:
          - seen.stdout_lines[:4] == ['700', '755', '640', 'gP8A']
          - seen.stdout_lines[4] == settings | to_json
          - header is not changed and prevented is skipped
