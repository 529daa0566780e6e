# Starts the API servers of Kubernetes in `api`, the result of api_server_status, with the members on `serving_nodes`.
- vars:
    # An API server that uses only its own member cannot serve on a node that is left without one.
    hosts_to_start: >-
      {{ api.hosts | intersect(serving_nodes) if site.traits.local_api_servers and serving_nodes != [] else api.hosts }}
  block:
    - name: Start the API server on {{ item }}
      api_server:
        state: "{{ 'restarted' if forget_cache | default(false) else 'started' }}"
        etcd_servers: "{{ serving_nodes | map('extract', site.client_urls) | list }}"
      delegate_to: "{{ item }}"
      loop: "{{ hosts_to_start }}"
      loop_control: { parallel: true }
    - name: Wait until the API servers are ready
      api_server_status: { hosts: "{{ hosts_to_start }}", timeout: "{{ start_timeout }}" }
      register: started_api
    - name: Check that every API server is ready
      assert:
        that: started_api.not_ready == []
        fail_msg: "the API server on {{ started_api.not_ready | join(', ') }} is started, but not ready"
        next: status
      when: not check_mode
