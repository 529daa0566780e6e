- include_vars: "{{ item }}"
  with_first_found: ["{{ inventory_hostname }}.yml", other.yml]
- include_tasks: tasks/other.yml
