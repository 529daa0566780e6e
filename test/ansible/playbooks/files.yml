- name: Files
  hosts: alpha
  vars:
    out: "{{ playbook_dir }}/out"
    settings: { on_disk: true, sizes: [1, null, 2.0, 13803658152347727308], name: "é" }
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
    - copy: { dest: "{{ out }}/header", content: other, backup: true, mode: "{{ permissions }}" }
      vars: { permissions: 0777 }
      register: replaced
    - shell: cd out; mkdir linking; touch outside; chmod 644 outside; ln -s ../outside ../tree linking
    - file: { path: "{{ out }}/linking", state: directory, recurse: true, follow: false, mode: go= }
    - { shell: cd out; stat -c %a outside tree/run, register: unfollowed }
    - file: { path: "{{ out }}/linking", state: directory, recurse: true, follow: true, mode: go= }
    - { shell: cd out; stat -c %a outside tree/run header, register: followed }
    - assert:
        that:
          - replaced.backup_file is search('/header[.][0-9]+[.][0-9-]{10}@[0-9:]{8}~$')
          - unfollowed.stdout_lines == ['644', '755'] and followed.stdout_lines == ['600', '700', '777']

- name: A folder that is copied over an older one
  hosts: alpha
  vars: { out: "{{ playbook_dir }}/out" }
  tasks:
    - shell: |
        cd out; mkdir saved live
        echo saved > saved/key; echo old > live/key; echo same | tee saved/equal > live/equal
        chmod 600 saved/*; chmod 644 live/*
    - copy: { src: "{{ out }}/saved/", dest: "{{ out }}/live", remote_src: true }
    - { shell: cd out/live; stat -c %a key equal, register: restored }
    - assert: { that: "restored.stdout_lines == ['600', '644']" }

- name: A file that `fetch` does not find
  hosts: alpha
  tasks:
    - fetch: { src: "{{ playbook_dir }}/absent", dest: "{{ playbook_dir }}/out", fail_on_missing: false }
      register: fetched
    - assert:
        that:
          - fetched.dest is not defined and fetched.checksum is not defined
          - fetched.file == playbook_dir ~ '/absent' and fetched is not changed
          - "'not transferring' in fetched.msg"
