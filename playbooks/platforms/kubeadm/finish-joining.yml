# A member that was started by hand must come back after a reboot too. Its API server follows once it has a vote.
- name: Check that the kubelet keeps etcd running on {{ node }}
  wait_for_etcd: { timeout: "{{ start_timeout }}" }
  delegate_to: "{{ node }}"
  when: added.started
