# The members restart one after the other. `quota` is in bytes.
- include_tasks: set-member-quota.yml
  loop: "{{ plan.leader_last }}"
  loop_control: { loop_var: node }
