- name: Restart etcd on {{ node }}
  systemd_service: { name: etcd, state: restarted }
  delegate_to: "{{ node }}"
