# Restarts etcd on `node`, so that it runs the installed version, `versions[0]`.
- name: Update {{ node }}
  block:
    - name: Move leadership away from {{ node }}
      etcd_move_leader: { away_from: "{{ node }}" }
      when: plan.members | length > 1
    - include_tasks: platforms/{{ plan.steps }}/restart-etcd.yml
    - name: Wait until {{ node }} is healthy
      wait_for_member: { name: "{{ node }}", stable_for: "{{ stable_for }}", timeout: "{{ settle_timeout }}" }
    - name: Read the version that {{ node }} runs
      etcd_status:
      register: now
    - name: Check that {{ node }} runs {{ versions[0] }}
      assert:
        that: check_mode or now.members | selectattr('node', 'equalto', node) | map(attribute='version') | first == versions[0]
        fail_msg: "{{ node }} was restarted, but does not run {{ versions[0] }}: ssh {{ node }} systemctl cat etcd"
