# yaml-language-server: $schema=file:///opt/quorate/dist/schemas/tasks.schema.json
- name: There is {{ helper_path }}
  file:
    path: "{{ helper_path }}"
    state: directory
    mode: "0755"
  notify: helper has changed
