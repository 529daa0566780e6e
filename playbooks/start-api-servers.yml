# Starts the API servers of Kubernetes that are stopped, for example by a restore that was interrupted and is no longer
# needed. Those that run are left alone.
#
#   quorate run start-api-servers
- name: Start the API servers of Kubernetes
  hosts: headnode
  expect_hosts: 1
  params:
    start_timeout: { type: number, default: 120, description: Timeout in seconds for an API server to be ready }
  common_params: [overlay, learners_overlay, etcd_cluster, spool, api_hosts]
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that etcd has a quorum
          etcd_preconditions: { of: start-api-servers, site: "{{ site }}" }
          register: plan
        - name: Find the API servers
          api_server_status: { hosts: "{{ site.api_hosts }}", other_urls: "{{ site.taken_urls }}", required: true }
          register: api

    - name: Start the API servers
      block:
        - import_tasks: steps/start-api-servers.yml
          vars: { serving_nodes: "{{ plan.voter_nodes }}" }
        - name: Check that every host with an API server has answered
          assert:
            that: api.unreachable == []
            fail_msg: >-
              no answer from {{ api.unreachable | join(', ') }}, so an API server there may still be stopped
            purpose: Run this again when those hosts are back, or name only the hosts that answer
            next: { playbook: start-api-servers, inputs: { api_hosts: "{{ api.hosts }}" } }
          when: not check_mode
