- name: Start etcd on {{ node }}
  etcd_pod: { state: started, joins: true, api_server: false, timeout: "{{ start_timeout }}" }
  delegate_to: "{{ node }}"

- name: Wait until etcd runs on {{ node }}
  wait_for_etcd: { timeout: "{{ start_timeout }}", data_dir: "{{ site.data_dirs[node] }}", db_size: "{{ db_size }}" }
  delegate_to: "{{ node }}"
