- name: Set up and start etcd on {{ node }}
  etcd_unit: { joins: true, started: true }
  delegate_to: "{{ node }}"

- name: Wait until etcd runs on {{ node }}
  systemd_check: { unit: etcd, tolerate_for: 0, timeout: "{{ start_timeout }}", data_dir: "{{ site.data_dirs[node] }}", db_size: "{{ db_size }}" }
  delegate_to: "{{ node }}"
