# Starts the API servers of Kubernetes in `api`, the result of api_server_status, with the members on `serving_nodes`.
- name: Start the API server on {{ item }}
  api_server:
    state: "{{ 'restarted' if forget_cache | default(false) else 'started' }}"
    etcd_servers: "{{ serving_nodes | map('extract', site.client_urls) | list }}"
  delegate_to: "{{ item }}"
  loop: "{{ api.hosts }}"

- name: Wait until the API servers are ready
  api_server_status: { hosts: "{{ api.hosts }}", timeout: "{{ start_timeout }}" }
  register: started_api

- name: Check that every API server is ready
  assert:
    that: started_api.not_ready == []
    fail_msg: "the API server on {{ started_api.not_ready | join(', ') }} is started, but not ready: quorate status"
  when: not check_mode
