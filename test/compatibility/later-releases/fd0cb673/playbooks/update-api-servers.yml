# Tells the API servers of Kubernetes who the members of etcd are, one after the other. Only BCM 10 and 11 need this. Playbooks that change the
# members do it themselves: run this after a change by other means, or if a host with an API server was off during a change.
#
#   quorate run update-api-servers
- name: Tell the API servers of Kubernetes who the members of etcd are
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
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "6.3 Is there an API server?"
      api_server_status:
        hosts: "{{ site.api_hosts }}"
        other_urls: "{{ site.taken_urls }}"
        required: true

    - name: "6.3 Update the API servers"
      import_tasks: procedures/update-api-servers.yml

    - name: "6.3 Did every host with an API server answer?"
      assert:
        that: told.unreachable | length == 0
        fail_msg: "{{ told.unreachable | join(', ') }} do not answer, so an API server there was not updated. Run this again when they are back"
