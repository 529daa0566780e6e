# Commits the options `wanted` in cmsh's mode etcd, and waits until BCM has restarted all members with them.
- name: Set the options of {{ site.etcd_cluster }} in BCM
  cmsh_etcd_cluster: { options: "{{ wanted }}" }
  register: shared

- when: not check_mode
  block:
    - name: Wait until etcd on {{ item }} runs with the options
      etcd_settings: { options: "{{ shared.flags }}" }
      delegate_to: "{{ item }}"
      loop: "{{ plan.leader_last }}"
      register: in_effect
      until: in_effect.running and in_effect.missing == []
      retries: "{{ settle_timeout | int }}"
      delay: 1
    - name: Wait until all voters are healthy again
      etcd_health:
        known_alarms: "{{ plan.alarms }}"
        stable_for: "{{ stable_for }}"
        timeout: "{{ settle_timeout }}"
