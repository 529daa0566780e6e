# `change` is the result of etcd_options_check for one member, among `changes`.
- name: Set the options on {{ change.item }}
  vars: { node: "{{ change.item }}" }
  block:
    - name: Note that the turn of {{ node }} has begun
      set_fact: { begun_changes: "{{ (changes | map(attribute='item') | list).index(node) + 1 }}" }
    - name: Move leadership away from {{ node }}
      etcd_move_leader: { away_from: "{{ node }}" }
      when: plan.voters > 1
    - include_tasks: platforms/{{ site.steps }}/set-options.yml
    - name: Wait until {{ node }} is healthy
      wait_for_member: { name: "{{ node }}", stable_for: "{{ stable_for }}", timeout: "{{ settle_timeout }}" }
    - import_tasks: prove-options.yml
    - import_tasks: wait-for-api-server.yml
      when: plan.local_api_servers and plan.alarms == []
