# Restarts `member`, so that it runs the installed version of etcd, `versions[0]`. `before` is the result of `etcd_status`.
- name: "Move leadership away from {{ member }}"
  etcd_move_leader:
    environment_module: "{{ environment_module }}"
    away_from: "{{ member }}"
  when: before.members | length > 1

- name: "Restart etcd on {{ member }}"
  systemd_service:
    name: etcd
    state: restarted
    environment_module: "{{ environment_module }}"
  delegate_to: "{{ member }}"

- name: "Wait until {{ member }} is healthy"
  wait_for_member:
    name: "{{ member }}"
    stable_for: "{{ stable_for }}"
    timeout: "{{ settle_timeout }}"
    environment_module: "{{ environment_module }}"

- name: "Which version does {{ member }} run now?"
  etcd_status:
    environment_module: "{{ environment_module }}"
  register: now

- name: "Does {{ member }} run {{ versions[0] }}?"
  assert:
    that: check_mode or now.members | selectattr('name', 'equalto', member) | map(attribute='version') | first == versions[0]
    fail_msg: "{{ member }} was restarted, and does not run {{ versions[0] }}: ssh {{ member }} systemctl cat etcd"
