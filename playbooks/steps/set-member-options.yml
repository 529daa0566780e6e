# `change` is the result of etcd_options_check for one member.
- name: Set the options on {{ change.item }}
  vars: { node: "{{ change.item }}", first_change: "{{ checked.results | selectattr('differs') | first }}" }
  block:
    - name: Move leadership away from {{ node }}
      etcd_move_leader: { away_from: "{{ node }}" }
      when: plan.voters > 1
    - name: Set the options on {{ node }}
      block:
        - import_tasks: announce-options.yml
          vars: { old_options: "{{ change.previous }}", new_options: "{{ options }}" }
          when: node == first_change.item or change.previous != first_change.previous
        - include_tasks: platforms/{{ site.steps }}/set-options.yml
        - name: Wait until {{ node }} is healthy
          wait_for_member: { name: "{{ node }}", stable_for: "{{ stable_for }}", timeout: "{{ settle_timeout }}" }
        - import_tasks: prove-options.yml
        - import_tasks: wait-for-api-server.yml
          when: plan.local_api_servers and plan.alarms == []
      undo:
        - import_tasks: undo-member-options.yml
