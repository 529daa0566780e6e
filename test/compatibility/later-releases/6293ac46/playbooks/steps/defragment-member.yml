# `member` does not respond while it is defragmented, so it must not be the leader, and the next member must wait until
# it is healthy again.
- name: Defragment {{ member }}
  block:
    - name: Move leadership away from {{ member }}
      etcd_move_leader: { away_from: "{{ member }}" }
      when: before.members | length > 1
    - name: Defragment {{ member }}
      etcd_defragment: { member: "{{ member }}", always: "{{ compacted is changed }}" }
    - name: Wait until {{ member }} is healthy
      wait_for_member: { name: "{{ member }}", stable_for: "{{ stable_for }}", timeout: "{{ settle_timeout }}" }
