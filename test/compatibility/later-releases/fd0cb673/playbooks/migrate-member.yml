# Section 3, third scenario: move a membership to another node. The new member is added and verified first (section 6). Then the old member
# hands over leadership and is removed (section 5), so the cluster never tolerates fewer failures than before. This also works for the only
# member of a cluster. With two members, both must be healthy.
#
#   quorate run migrate-member -e from=node003 -e to=node004
- name: Migrate a member of an etcd cluster to another node
  hosts: headnode
  expect_hosts: 1
  params:
    from:
      description: The node of the current member
      type: node
    to:
      description: The node that takes its place
      type: node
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
    stop_timeout:
      description: Timeout in seconds for BCM to stop a member
      type: number
      default: 120
    settle_timeout:
      description: Timeout in seconds for the members to be healthy again after a change
      type: number
      minimum: 1
      default: 60
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    new_url: "{{ site.peer_urls[to] }}"
    only_removal: "{{ to in before.voter_names and to in overlay_state.overlays[0].nodes and from not in overlay_state.overlays[0].nodes }}"
  tasks:
    - name: "Are `from` and `to` different nodes?"
      assert:
        that: from != to
        fail_msg: "`from` and `to` are both {{ from }}. To reinstall that node: quorate run replace-online-member -e node={{ from }}"

    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "6.1 Are the nodes free of other etcd clusters?"
      import_tasks: procedures/check-free.yml
      vars:
        wanted: ["{{ to }}"]

    - name: "5.1 Does {{ site.overlay }} name {{ from }}?"
      import_tasks: procedures/check-named.yml
      vars:
        leaving: "{{ from }}"

    - name: "1. Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: before

    # An earlier run of this playbook may have done everything, or everything but the removal. Complete it.
    - name: "5. Is {{ from }} a member?"
      assert:
        that: from in before.member_names or repeated_run
        fail_msg: >-
          {{ from }} is not a member, {{ 'and ' ~ to ~ ' is one; did you mean: quorate run migrate-member -e from=' ~ to ~ ' -e to=' ~ from
          if to in before.member_names
          else 'members are ' ~ before.member_names | join(', ') ~ '; to add one: quorate run add-member -e node=' ~ to }}{{ site.inputs }}

    - name: "6. Can {{ to }} become a new voter?"
      assert:
        that: to not in before.voter_names or repeated_run
        fail_msg: >-
          {{ to }} is already a voter, so the cluster would only lose {{ from }}. Name a node that is not a member:
          {{ site.free_nodes | difference(before.member_names) | join(', ') | default('there is none', true) }}. To have one
          member fewer: quorate run remove-member -e node={{ from }}{{ site.inputs }}

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: overlay_state

    # If an earlier run stopped the old member without removing it, that member is down, and only section 5 is left.
    - name: "1. 2. Is every voter healthy, and is this version of etcd safe to change?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ stable_for + 10 }}"
      when: not only_removal

    - name: "6.2 Is the cluster free of other learners?"
      import_tasks: procedures/check-others.yml
      vars:
        joining: ["{{ new_url }}"]

    - name: "6.1 Does {{ to }} answer, and is etcd stopped there?"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ to }}"
      when: to not in before.member_names and new_url not in before.peer_urls

    - name: "6.1 Does {{ to }} have enough disk space and a valid certificate?"
      etcd_node_check:
        etcd_cluster: "{{ etcd_cluster }}"
        data_dir: "{{ site.data_dir }}"
        peer_url: "{{ site.peer_urls[to] }}"
        db_size: "{{ before.members | map(attribute='db_size') | max }}"
      delegate_to: "{{ to }}"
      when: to not in before.voter_names

    - name: "6. Add {{ to }}"
      include_tasks: procedures/add-member.yml
      when: to not in before.voter_names or to not in overlay_state.overlays[0].nodes
      vars:
        node: "{{ to }}"
        peer_url: "{{ new_url }}"

    - name: "5. Move leadership away from {{ from }}"
      etcd_move_leader:
        environment_module: "{{ environment_module }}"
        away_from: "{{ from }}"

    - name: "7.2 Does the new member hold the same data as the others?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        learners: 0
        equal_hashes: true
        stable_for: "{{ stable_for }}"
        timeout: "{{ settle_timeout }}"
      when: not only_removal

    - name: "7.2 Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: both

    - name: "7.2 Is {{ to }} a voter?"
      assert:
        that: to in both.voter_names
        fail_msg: "{{ to }} is not a voter; voters are {{ both.voter_names | join(', ') }}: quorate status"

    - name: "5. Remove {{ from }}"
      include_tasks: procedures/remove-member.yml
      vars:
        node: "{{ from }}"
        peer_url: "{{ site.peer_urls[from] }}"

    - name: "7.2 Is every member a healthy voter, with the same data?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        learners: 0
        equal_hashes: true
        stable_for: 2
        timeout: "{{ settle_timeout }}"
      register: after

    - name: "6.5 Look at the overlays again"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: final

    - name: "Has {{ to }} replaced {{ from }}?"
      assert:
        that:
          - to in after.voter_names
          - from not in after.member_names
          - to in final.overlays[0].nodes
          - from not in final.overlays[0].nodes
          - from not in final.overlays[1].nodes | default([])
        fail_msg: >-
          members are {{ after.member_names | join(', ') }};
          {{ site.overlay }} has {{ final.overlays[0].nodes | join(', ') }}, {{ site.learners_overlay }} has
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status
