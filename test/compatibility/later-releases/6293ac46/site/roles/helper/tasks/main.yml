# yaml-language-server: $schema=../../../.schemas/tasks.schema.json
- name: There is {{ helper_path }}
  file:
    path: "{{ helper_path }}"
    state: directory
    mode: "0755"
  notify: helper has changed
