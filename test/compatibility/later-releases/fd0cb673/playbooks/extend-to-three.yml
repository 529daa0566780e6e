# Section 3, first scenario: extend a single-member etcd cluster to three members (or to any odd number). Adds one member after the other, as
# in section 6. A node that is already a voter is left as it is. A node that an earlier run left as a learner is completed.
#
#   quorate run extend-to-three -e nodes=node001,node002,node003
- name: Extend an etcd cluster to an odd number of members
  hosts: headnode
  expect_hosts: 1
  params:
    nodes:
      description: All nodes of the extended cluster, including the current members
      type: nodes
      minItems: 1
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
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "6.1 Are the nodes free of other etcd clusters?"
      import_tasks: procedures/check-free.yml
      vars:
        wanted: "{{ nodes }}"

    - name: "1. 2. Is every voter healthy, and is this version of etcd safe to change?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ stable_for + 10 }}"
      register: before

    - name: "2. Does `nodes` include every current member?"
      assert:
        that: before.member_names | difference(nodes) | length == 0
        fail_msg: >-
          {{ before.member_names | difference(nodes) | join(', ') }} would still be members, in addition to {{ nodes | join(', ') }};
          add them to `nodes`, or remove them first

    - name: "2. Is the requested number of members odd?"
      assert:
        that:
          - nodes | length is odd
          - nodes | unique | length == nodes | length
        fail_msg: >-
          {{ nodes | length }} members tolerate no more failures than {{ nodes | length - 1 }}; name an odd
          number of different nodes

    - name: "6.2 Is the cluster free of other learners?"
      import_tasks: procedures/check-others.yml
      vars:
        joining: "{{ site.peer_urls | dict2items | selectattr('key', 'in', nodes) | map(attribute='value') | list }}"

    - name: "6.1 Does every new node answer, and is etcd stopped there?"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ new_node }}"
      loop: "{{ nodes | difference(before.member_names) }}"
      loop_control: { loop_var: new_node }
      when: not before.unstarted

    - name: "6.1 Does {{ new_node }} have enough disk space and a valid certificate?"
      etcd_node_check:
        etcd_cluster: "{{ etcd_cluster }}"
        data_dir: "{{ site.data_dir }}"
        peer_url: "{{ site.peer_urls[new_node] }}"
        db_size: "{{ before.members | map(attribute='db_size') | max }}"
      delegate_to: "{{ new_node }}"
      loop: "{{ nodes | difference(before.voter_names) }}"
      loop_control: { loop_var: new_node }

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: overlay_state

    # A voter in the default overlay, or there by its category, is complete. Learners, and voters still in the learners' overlay, are completed.
    - name: "6. Add {{ node }}"
      include_tasks: procedures/add-member.yml
      loop: "{{ nodes | difference(before.voter_names | intersect(overlay_state.overlays[0].nodes + site.bound_nodes)) }}"
      loop_control: { loop_var: node }
      vars:
        peer_url: "{{ site.peer_urls[node] }}"

    - name: "7.2 Is every member a healthy voter, with the same data?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        voters: "{{ nodes | length }}"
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

    - name: "6.5 Is every member in {{ site.overlay }}, and {{ site.learners_overlay }} empty?"
      assert:
        that:
          - nodes is subset(final.overlays[0].nodes + site.bound_nodes)
          - final.overlays[1].nodes | default([]) | length == 0
          - after.voter_names | sort == nodes | sort
        fail_msg: >-
          voters are {{ after.voter_names | join(', ') }};
          {{ site.overlay }} has {{ final.overlays[0].nodes | join(', ') }}, {{ site.learners_overlay }} has
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status
