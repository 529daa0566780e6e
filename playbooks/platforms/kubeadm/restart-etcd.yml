- name: Restart etcd and the API server on {{ node }}
  etcd_pod: { state: restarted }
  delegate_to: "{{ node }}"

# The next node's API server must not stop before this one serves again.
- import_tasks: wait-for-api-server.yml
