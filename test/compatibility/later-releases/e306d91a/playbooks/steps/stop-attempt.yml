# Stops the etcd on `node` that has not become a member. `failed_attempt` is an entry of `to_clean` or `to_join` of etcd_preconditions.
- name: Say why {{ node }} is cleaned up
  debug: { msg: "{{ failed_attempt.text }}. So etcd is stopped there first, and its data are moved aside", in_plan: true }

- include_tasks: platforms/{{ site.steps }}/stop-member.yml

# An etcd that keeps failing looks stopped before its platform has noticed the change.
- name: Wait until etcd has stopped on {{ node }}
  wait_for_etcd: { state: inactive, stable_for: 5, timeout: "{{ stop_timeout }}" }
  delegate_to: "{{ node }}"
