# Defragments the database of `member`. It does not answer meanwhile, so it must not lead, and the next member must wait until it is healthy
# again. `before` is the result of `etcd_space`, `compacted` that of the compaction.
- name: "Move leadership away from {{ member }}"
  etcd_move_leader:
    environment_module: "{{ environment_module }}"
    away_from: "{{ member }}"
  when: before.members | length > 1

- name: "Defragment {{ member }}"
  etcd_defragment:
    environment_module: "{{ environment_module }}"
    member: "{{ member }}"
    always: "{{ compacted is changed }}"

- name: "Wait until {{ member }} is healthy"
  wait_for_member:
    name: "{{ member }}"
    stable_for: "{{ stable_for }}"
    timeout: "{{ settle_timeout }}"
    environment_module: "{{ environment_module }}"
