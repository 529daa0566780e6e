# The API server on `node` has restarted, and must serve again before the next one stops. It cannot start while etcd has
# an alarm.
- name: Wait until the API server on {{ node }} is ready
  api_server_status: { hosts: ["{{ node }}"], timeout: "{{ settle_timeout }}" }
  register: restarted_api_server

- name: Check that the API server on {{ node }} is ready
  assert:
    that: restarted_api_server.not_ready == []
    fail_msg: the API server on {{ node }} is not ready after its restart
    purpose: To see why
    next: status
  when: not check_mode
