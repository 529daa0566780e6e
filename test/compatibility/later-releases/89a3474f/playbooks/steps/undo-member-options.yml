# `change` is the result of etcd_options_check for a member that may have got new options.
- name: Put the old options back on {{ change.item }}
  vars: { node: "{{ change.item }}" }
  block:
    - name: Move leadership away from {{ node }}
      etcd_move_leader: { away_from: "{{ node }}" }
      when: plan.voters > 1
    - include_tasks: platforms/{{ site.steps }}/set-options.yml
      vars: { options: "{{ change.previous }}", undoes: true }
    - name: Wait until {{ node }} is healthy
      wait_for_member: { name: "{{ node }}", stable_for: "{{ stable_for }}", timeout: "{{ settle_timeout }}", tolerate_for: 60 }
    # An API server that stays down must not keep the other members from getting their old options.
    - name: Wait until the API server on {{ node }} is ready
      api_server_status: { hosts: ["{{ node }}"], timeout: "{{ settle_timeout }}" }
      when: plan.local_api_servers and plan.alarms == []
