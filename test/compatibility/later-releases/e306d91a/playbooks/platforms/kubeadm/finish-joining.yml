# A member that was started by hand must come back after a reboot too. The node's API server starts once the member is a voter.
- name: Check that the kubelet keeps etcd running on {{ node }}
  wait_for_etcd: { timeout: "{{ start_timeout }}" }
  delegate_to: "{{ node }}"
  when: had_started
