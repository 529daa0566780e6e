# A member that was started by hand must come back after a reboot too.
- name: Enable etcd on {{ node }} at boot
  systemd_service: { name: etcd, enabled: true }
  delegate_to: "{{ node }}"
  when: had_started
