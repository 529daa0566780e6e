- name: Set the quota on {{ node }}
  etcd_unit: { options: { quota-backend-bytes: "{{ quota }}" } }
  delegate_to: "{{ node }}"

- name: Move leadership away from {{ node }}
  etcd_move_leader: { away_from: "{{ node }}" }
  when: plan.members | length > 1

- import_tasks: restart-etcd.yml

- name: Wait until {{ node }} is healthy
  wait_for_member: { name: "{{ node }}", timeout: "{{ settle_timeout }}" }
