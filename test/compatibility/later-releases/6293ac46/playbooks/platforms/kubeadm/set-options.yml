- name: Restart etcd on {{ node }} with the options
  etcd_pod: { state: restarted, options: "{{ options }}" }
  delegate_to: "{{ node }}"
