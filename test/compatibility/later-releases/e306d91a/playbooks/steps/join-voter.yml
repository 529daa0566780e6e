# Starts the second voter on `node`, which has no data of its own and is needed for a quorum. `failed_attempt` is an entry of `to_join` of
# etcd_preconditions.
- name: Let {{ node }} join
  block:
    - import_tasks: read-site.yml
    - name: Check that the data of {{ node }} are not merely hidden
      etcd_unit_check: { unit_required: false }
      delegate_to: "{{ node }}"
    - include_tasks: stop-attempt.yml
      when: "'stop' in failed_attempt.steps"
    - include_tasks: set-data-aside.yml
      vars: { cluster_id: "{{ plan.cluster_id }}" }
      when: "'set-data-aside' in failed_attempt.steps"
    - include_tasks: platforms/{{ site.steps }}/join-voter.yml
