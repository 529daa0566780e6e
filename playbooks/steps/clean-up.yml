# Cleans up after a wrong or half-done attempt, so that `node` is free. `attempt` is an entry of `to_clean` of etcd_preconditions.
- name: Clean up {{ node }}
  block:
    - import_tasks: stop-attempt.yml
    - name: Remove the unfinished member of {{ node }}
      etcdctl_member: { name: "{{ node }}", peer_url: "{{ plan.member_urls[node] }}", state: absent }
      when: "'remove-entry' in attempt.steps"
