# Restarts the API servers of Kubernetes that are not ready, for example because they still wait for an etcd member that is gone. Does nothing if all are
# ready. The Kubernetes API may be unavailable for some seconds; running workloads continue.
#
#   quorate run restart-api-server
- name: Restart API servers that wait for etcd
  hosts: headnode
  expect_hosts: 1
  params:
    overlay:
      description: The configuration overlay whose nodes run etcd; read from BCM by default
      type: string
      default: ""
    learners_overlay:
      description: The configuration overlay that starts a node as a learner; by default, the name of `overlay` with -learners appended
      type: string
      default: ""
    etcd_cluster:
      description: The name of the etcd cluster in BCM, which is also the name of its environment module
      type: string
      default: kube-default
    spool:
      description: etcd's data directory on the nodes; read from BCM by default
      type: string
      default: ""
    api_hosts:
      description: The hosts with an API server of Kubernetes, or `none`; read from BCM by default
      type: nodes
      unlisted: true
      default: []
    start_timeout:
      description: Timeout in seconds for an API server to be ready
      type: integer
      minimum: 1
      default: 120
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
  tasks:
    - name: "Does etcd answer?"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: seen

    - name: "Does etcd have a quorum?"
      assert:
        that: seen.quorum_status.spare_voters >= 0
        fail_msg: "the API server waits for etcd, which has no quorum: quorate status"

    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "Which API servers are not ready?"
      api_server_status:
        hosts: "{{ site.api_hosts }}"
        other_urls: "{{ site.taken_urls }}"
        required: true
      register: api

    - name: "Restart the API server on {{ item }}"
      api_server:
        state: restarted
        # Its own list may have only members that are gone.
        etcd_servers: "{{ seen.members | selectattr('role', 'equalto', 'voter') | map(attribute='node') | select | map('extract', site.client_urls) | list }}"
      delegate_to: "{{ item }}"
      loop: "{{ api.not_ready }}"

    - name: "Wait until the API server is ready"
      api_server_status:
        hosts: "{{ api.not_ready }}"
        timeout: "{{ start_timeout }}"
      register: back

    - name: "Is every API server ready?"
      assert:
        that: back.not_ready | length == 0
        fail_msg: >-
          the API server on {{ back.not_ready | join(', ') }} is still not ready. To see why, on that host: journalctl -u kube-apiserver -n 50
          (BCM 9), or crictl ps -a --name kube-apiserver (BCM 10 and 11)
      when: not check_mode
