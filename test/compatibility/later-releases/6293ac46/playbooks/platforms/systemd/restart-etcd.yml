# etcd reports that it has started only once it has a leader, so the restart is not waited for `without_quorum`.
- name: Restart etcd on {{ node }}
  systemd_service: { name: etcd, state: restarted, no_block: "{{ without_quorum | default(false) }}" }
  delegate_to: "{{ node }}"
