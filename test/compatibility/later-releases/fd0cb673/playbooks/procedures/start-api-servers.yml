# Starts the API servers of Kubernetes in `api`, the result of api_server_status, with the members on `serving_nodes`.
- name: "6.3 Start the API server of Kubernetes on {{ one }}"
  api_server:
    state: started
    etcd_servers: "{{ serving_nodes | map('extract', site.client_urls) | list }}"
  delegate_to: "{{ one }}"
  loop: "{{ api.hosts }}"
  loop_control: { loop_var: one }

- name: "6.3 Wait until the API servers are ready"
  api_server_status:
    hosts: "{{ api.hosts }}"
    timeout: "{{ start_timeout }}"
  register: started_api

- name: "6.3 Are the API servers ready?"
  assert:
    that: started_api.not_ready | length == 0
    fail_msg: "the API server on {{ started_api.not_ready | join(', ') }} is started, but not ready: quorate status"
  when: not check_mode
