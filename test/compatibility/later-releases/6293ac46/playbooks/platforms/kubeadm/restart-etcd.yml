- name: Restart etcd and the API server on {{ node }}
  etcd_pod: { state: restarted }
  delegate_to: "{{ node }}"
