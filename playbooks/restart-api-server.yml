# Restarts the API servers of Kubernetes that are not ready, for example because they still wait for an etcd member that
# is gone. Does nothing if all are ready. The Kubernetes API may be unavailable for some seconds; running workloads
# continue.
#
#   quorate run restart-api-server
- name: Restart API servers that wait for etcd
  hosts: headnode
  expect_hosts: 1
  params:
    start_timeout:
      type: integer
      minimum: 1
      default: 120
      description: Timeout in seconds for an API server to be ready
  common_params: [overlay, learners_overlay, etcd_cluster, spool, api_hosts]
  tasks:
    - name: Check the cluster
      block:
        - name: Check that etcd has a quorum
          etcd_preconditions: { of: restart-api-server }
          register: plan
        - import_tasks: steps/read-site.yml
        - name: Find the API servers that are not ready
          api_server_status: { hosts: "{{ site.api_hosts }}", other_urls: "{{ site.taken_urls }}", required: true }
          register: api

    - name: Restart the API servers
      vars:
        # An API server that uses only the member on its own node needs that member, not a restart.
        stranded: "{{ api.not_ready | difference(plan.healthy_voter_nodes) if site.traits.local_api_servers else [] }}"
        restartable: "{{ api.not_ready | difference(stranded) }}"
      block:
        # Pass the current voters, because the API server's own list may contain only removed members.
        - name: Restart the API server on {{ item }}
          api_server:
            state: restarted
            etcd_servers: "{{ plan.voter_nodes | map('extract', site.client_urls) | list }}"
          delegate_to: "{{ item }}"
          loop: "{{ restartable }}"
        - name: Wait until the API servers are ready
          api_server_status: { hosts: "{{ restartable }}", timeout: "{{ start_timeout }}" }
          register: back
        - name: Check that every API server is ready
          assert:
            that: back.not_ready == []
            fail_msg: >-
              the API server on {{ back.not_ready | join(', ') }} is still not ready. To see why, on that host:
              journalctl -u kube-apiserver -n 50 (a unit), or crictl ps -a --name kube-apiserver (static pods)
          when: not check_mode
        - name: Check that no API server lacks its member
          assert:
            that: stranded == []
            fail_msg: >-
              the API server on {{ stranded | join(', ') }} cannot be ready while the member on its node is down
            purpose: To see why
            next: status
          when: not check_mode
        - name: Check that every host with an API server has answered
          assert:
            that: api.unreachable == []
            fail_msg: >-
              no answer from {{ api.unreachable | join(', ') }}, so an API server there may still not be ready
            purpose: To see why
            next: status
          when: not check_mode
