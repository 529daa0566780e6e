# Starts the API servers of Kubernetes that are stopped, for example by a restore that was interrupted and is no longer needed. Those that run
# are left alone.
#
#   quorate run start-api-servers
- name: Start the API servers of Kubernetes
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
      type: number
      default: 120
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "Look at the members"
      etcd_status:
        environment_module: "etcd/{{ etcd_cluster }}"
      register: seen

    - name: "Does etcd have a quorum?"
      assert:
        that: seen.quorum_status.spare_voters >= 0
        fail_msg: "the API servers would wait for etcd, which has no quorum: quorate status"

    - name: "Look at the API servers"
      api_server_status:
        hosts: "{{ site.api_hosts }}"
        other_urls: "{{ site.taken_urls }}"
        required: true
      register: api

    - name: "Start the API servers"
      import_tasks: procedures/start-api-servers.yml
      vars:
        serving_nodes: "{{ seen.members | selectattr('role', 'equalto', 'voter') | map(attribute='node') | select | list }}"

    - name: "Did every host with an API server answer?"
      assert:
        that: api.unreachable | length == 0
        fail_msg: >-
          {{ api.unreachable | join(', ') }} do not answer, so an API server there may still be stopped. Run this again when they are back,
          or name the hosts that count: -e api_hosts={{ api.hosts | join(',') }}
