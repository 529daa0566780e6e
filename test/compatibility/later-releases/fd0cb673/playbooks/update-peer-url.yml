# Corrects the peer URL that etcd lists for a member, if it was changed to one at which the member does not listen. Other members reach it only
# at that URL: after its next restart it could get no snapshot from them, and no member can be added meanwhile. Restarts nothing.
#
#   quorate run update-peer-url -e node=node003
- name: Correct the peer URL of an etcd member
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node of the member
      type: node
    peer_url:
      description: The URL at which other members reach it; read from BCM by default
      type: string
      pattern: "^(https?://[^, ]+)?$"
      default: ""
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
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "Look at the members"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "Is {{ node }} a member, and is there a quorum?"
      assert:
        that:
          - node in before.member_names
          - before.quorum_status.spare_voters >= 0
        fail_msg: >-
          members are {{ before.member_names | join(', ') }};
          {{ before.quorum_status.healthy }} of {{ before.quorum_status.voters }} voters are healthy, and a quorum
          needs {{ before.quorum_status.quorum }}: quorate status

    - name: "Correct the peer URL of {{ node }}"
      etcd_peer_url:
        environment_module: "{{ environment_module }}"
        name: "{{ node }}"
        peer_url: "{{ peer_url if peer_url != '' else site.all_peer_urls[node] | join(',') }}"
