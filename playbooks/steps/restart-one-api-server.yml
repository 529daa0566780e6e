- name: Restart the API server on {{ api_host }}
  api_server: { state: restarted, timeout: "{{ settle_timeout }}" }
  delegate_to: "{{ api_host }}"

- name: Wait until the API server on {{ api_host }} is ready
  api_server_status: { hosts: ["{{ api_host }}"], timeout: "{{ settle_timeout | int }}" }
  register: back

- name: Check that the API server on {{ api_host }} is ready
  assert: { that: "back.not_ready == []", fail_msg: "the API server on {{ api_host }} is not ready after its restart. To see why", next: status }
  when: not check_mode
