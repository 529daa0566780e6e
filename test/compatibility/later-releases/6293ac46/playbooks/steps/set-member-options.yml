# `change` is the result of etcd_options_check for one member.
- name: Set the options on {{ change.item }}
  vars: { node: "{{ change.item }}" }
  block:
    - name: Move leadership away from {{ node }}
      etcd_move_leader: { away_from: "{{ node }}" }
      when: plan.voters > 1
    - name: Set the options on {{ node }}
      block:
        - include_tasks: platforms/{{ site.steps }}/set-options.yml
        - name: Wait until {{ node }} is healthy
          wait_for_member: { name: "{{ node }}", stable_for: "{{ stable_for }}", timeout: "{{ settle_timeout }}" }
        - import_tasks: prove-options.yml
        - import_tasks: wait-for-api-server.yml
          when: plan.local_api_servers and plan.alarms == []
      undo:
        - import_tasks: undo-member-options.yml
