# yaml-language-server: $schema=../../../.schemas/tasks.schema.json
- name: helper has changed
  debug:
    msg: "{{ helper_path }} is new on {{ inventory_hostname }}"
