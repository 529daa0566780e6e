# Section 6: add one node as a member. A node that is already a voter is left as it is. A node that an earlier run left as a learner is
# completed. An even number of voters tolerates no more failures than the odd number below it, so it needs `-e even=true`.
#
#   quorate run add-member -e node=node003
- name: Add a member to an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node to add as a member
      type: node
    even:
      description: Allow an even number of voters
      type: boolean
      default: false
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
    config_dir:
      description: The directory of etcd's certificates on the nodes, if it is not BCM's default
      type: string
      default: ""
    backup_dir:
      description: The directory for snapshots, on storage that is not tied to a node
      type: string
      default: /cm/shared/backup/etcd
    keep:
      description: How many of the newest snapshots of each member, and of the data directories moved aside on each node, to keep; 0 keeps all
      type: integer
      minimum: 0
      default: 0
    stable_for:
      description: Seconds that etcd must stay healthy before and after a change; at least 6 before a member is added
      type: number
      minimum: 0
      default: 6
    start_timeout:
      description: Timeout in seconds for BCM to issue certificates and start a member
      type: number
      default: 300
    stall_timeout:
      description: Seconds without progress after which waiting for a learner to catch up ends
      type: number
      minimum: 1
      default: 300
    settle_timeout:
      description: Timeout in seconds for the members to be healthy again after a change
      type: number
      minimum: 1
      default: 60
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    node_url: "{{ site.peer_urls[node] }}"
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "6.1 Are the nodes free of other etcd clusters?"
      import_tasks: procedures/check-free.yml
      vars:
        wanted: ["{{ node }}"]

    - name: "1. 2. Is every voter healthy, and is this version of etcd safe to change?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ stable_for + 10 }}"
      register: before

    - name: "2. Will the number of voters be odd, or is an even one allowed?"
      assert:
        that: even or node in before.voter_names or (before.voters + 1) is odd
        fail_msg: >-
          {{ before.voters + 1 }} voters tolerate no more failures than {{ before.voters }}.
          {{ 'To add two members: quorate run extend-to-three -e nodes=' ~ (before.member_names + [node, spare]) | sort | join(',') ~ site.inputs
          if spare else 'For two more members, another node without etcd is needed' }}.
          To accept an even number: quorate run add-member -e node={{ node }} -e even=true{{ site.inputs }}
      vars:
        spare: "{{ site.free_nodes | difference(before.member_names + [node]) | first | default('') }}"

    - name: "6.2 Is the cluster free of other learners?"
      import_tasks: procedures/check-others.yml
      vars:
        joining: ["{{ node_url }}"]

    - name: "6.1 Does {{ node }} answer, and is etcd stopped there?"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ node }}"
      when: node not in before.member_names and node_url not in before.peer_urls

    - name: "6.1 Does {{ node }} have enough disk space and a valid certificate?"
      etcd_node_check:
        etcd_cluster: "{{ etcd_cluster }}"
        data_dir: "{{ site.data_dir }}"
        peer_url: "{{ site.peer_urls[node] }}"
        db_size: "{{ before.members | map(attribute='db_size') | max }}"
      delegate_to: "{{ node }}"
      when: node not in before.voter_names

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: overlay_state

    - name: "6. Add {{ node }}"
      include_tasks: procedures/add-member.yml
      when: node not in before.voter_names or node not in overlay_state.overlays[0].nodes + site.bound_nodes
      vars:
        peer_url: "{{ node_url }}"

    - name: "7.2 Is every member a healthy voter, with the same data?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        learners: 0
        equal_hashes: true
        stable_for: "{{ stable_for }}"
        timeout: "{{ settle_timeout }}"
      register: after

    - name: "6.5 Look at the overlays again"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: final

    - name: "6.5 Is {{ node }} a voter and in {{ site.overlay }}?"
      assert:
        that:
          - node in after.voter_names
          - node in final.overlays[0].nodes + site.bound_nodes
          - node not in final.overlays[1].nodes | default([])
        fail_msg: >-
          voters are {{ after.voter_names | join(', ') }};
          {{ site.overlay }} has {{ final.overlays[0].nodes | join(', ') }}, {{ site.learners_overlay }} has
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status
