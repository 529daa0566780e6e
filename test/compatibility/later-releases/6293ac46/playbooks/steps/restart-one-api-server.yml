- name: Restart the API server on {{ api_host }}
  api_server: { state: restarted, timeout: "{{ settle_timeout }}" }
  delegate_to: "{{ api_host }}"

- import_tasks: wait-for-api-server.yml
  vars: { node: "{{ api_host }}" }
