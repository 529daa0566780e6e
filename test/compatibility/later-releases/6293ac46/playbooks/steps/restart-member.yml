# Restarts etcd on `node`, and waits until it is healthy. `plan` is the result of etcd_preconditions.
- name: Move leadership away from {{ node }}
  etcd_move_leader: { away_from: "{{ node }}" }
  when: plan.members | length > 1
- include_tasks: platforms/{{ plan.steps }}/restart-etcd.yml
- name: Wait until {{ node }} is healthy
  wait_for_member: { name: "{{ node }}", stable_for: "{{ stable_for }}", timeout: "{{ settle_timeout }}" }
- import_tasks: wait-for-api-server.yml
  when: plan.local_api_servers and plan.alarms == []
