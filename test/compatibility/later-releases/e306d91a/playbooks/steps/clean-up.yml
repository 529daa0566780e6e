# Cleans up after a wrong or half-done attempt, so that `node` is free. `failed_attempt` is an entry of `to_clean` of etcd_preconditions.
- name: Clean up {{ node }}
  block:
    - import_tasks: stop-attempt.yml
    - name: Remove the unfinished member of {{ node }}
      etcdctl_member: { name: "{{ node }}", peer_url: "{{ plan.member_urls[node] }}", state: absent }
      when: "'remove-entry' in failed_attempt.steps"
    - name: Wait until the voters are healthy
      etcd_health: { may_be_unstarted: "{{ plan.to_fill }}", stable_for: 0, timeout: "{{ settle_timeout }}" }
      when: "'remove-entry' in failed_attempt.steps and plan.unhealthy_nodes | difference(plan.to_fill) == []"
