# Checks that the API servers on `api_to_restart` are back, if the platform has restarted any. Under an alarm they cannot be ready.
- when: api_to_restart | default([]) != [] and plan.alarms | default([]) == [] and not check_mode
  block:
    - name: Wait until the restarted API servers are ready
      api_server_status: { hosts: "{{ api_to_restart | default([]) }}", timeout: "{{ start_timeout }}" }
      register: api_after
    - name: Check that the restarted API servers are back
      assert:
        that: api_after.not_ready == []
        fail_msg: "the API server on {{ api_after.not_ready | join(', ') }} has not come back from its restart"
        next: status
    # The restart cannot have silenced a host. It may be the head node whose failure has interrupted this run.
    - name: Report the API servers that cannot be checked
      debug:
        msg: "no answer from {{ api_after.unreachable | join(', ') }}, so the API server there was not checked. Check it when the host is back"
        next: status
      when: api_after.unreachable != []
