# Checks that the API servers on `api_to_restart` are back, if the platform has restarted any. Under an alarm they cannot be ready.
- when: api_to_restart | default([]) != [] and plan.alarms | default([]) == [] and not check_mode
  block:
    - name: Wait until the restarted API servers are ready
      api_server_status: { hosts: "{{ api_to_restart | default([]) }}", timeout: "{{ start_timeout }}" }
      register: api_after
    - name: Check that the restarted API servers are back
      assert:
        that: api_after.not_ready + api_after.unreachable == []
        fail_msg: "the API server on {{ (api_after.not_ready + api_after.unreachable) | join(', ') }} has not come back from its restart"
        next: status
