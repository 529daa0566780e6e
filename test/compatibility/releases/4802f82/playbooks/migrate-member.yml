# Section 3, third scenario: move a membership to another node. The new member is added and verified first (section 6), then the
# old one hands over leadership and is removed (section 5): so the cluster never tolerates fewer failures than before. The only
# member can be moved too; while there are two, both must be up.
#
#   quorate run migrate-member -e from=node003 -e to=node004
- name: Migrate a member of an etcd cluster to another node
  hosts: headnode
  expect_hosts: 1
  params:
    from:
      description: The node that is a member now
      type: string
      pattern: "^[A-Za-z0-9_.-]+$"
    to:
      description: The node that is to be a member in its place
      type: string
      pattern: "^[A-Za-z0-9_.-]+$"
    overlay:
      description: The configuration overlay whose nodes run etcd
      type: string
      default: kube-default-etcd
    learners_overlay:
      description: The configuration overlay that starts a node as a learner
      type: string
      default: "{{ overlay }}-learners"
    etcd_cluster:
      description: BCM's name of the etcd cluster, which is also the name of its environment module
      type: string
      default: kube-default
    spool:
      description: etcd's data directory on the nodes
      type: string
      default: /var/lib/etcd
    config_dir:
      description: Where BCM puts etcd's certificates on the nodes
      type: string
      default: /cm/local/apps/etcd/var/etc
    backup_dir:
      description: Where snapshots go; on storage that is not tied to a node
      type: string
      default: /cm/shared/backup/etcd
    stable_for:
      description: For how many seconds etcd must be connected before it is changed; etcd itself looks back 5 s
      type: number
      minimum: 6
      default: 6
    start_timeout:
      description: Seconds that BCM may take to issue certificates and start a member
      type: number
      default: 300
    stall_timeout:
      description: Seconds without any progress after which a learner that catches up is given up
      type: number
      minimum: 1
      default: 300
    stop_timeout:
      description: Seconds that BCM may take to stop a member
      type: number
      default: 120
    settle_timeout:
      description: Seconds that the members may take to be healthy again after a change
      type: number
      minimum: 1
      default: 60
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    new_url: "https://{{ hostvars[to].address }}:2380"
    only_removal: "{{ to in before.voter_names and to in standing.overlays[0].nodes and from not in standing.overlays[0].nodes }}"
  tasks:
    - name: "The two nodes differ"
      assert:
        that: from != to
        fail_msg: "{{ from }} is to be replaced by itself; that is: quorate run replace-online-member -e node={{ from }}"

    - name: "BCM knows the nodes"
      assert:
        that: "[from, to] is subset(groups.all)"
        fail_msg: "{{ [from, to] | difference(groups.all) | unique | join(', ') }}: no such host; quorate inventory lists those there are"

    - name: "1. Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: standing

    # Where an earlier run has stopped the old member and not removed it yet, it is down, and only section 5 is left.
    - name: "1. 2. Every voter is healthy, and this version of etcd may be changed"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ stable_for + 10 }}"
      when: not only_removal

    - name: "5. {{ from }} is a member, or {{ to }} is one already"
      assert:
        that: from in before.member_names or to in before.voter_names
        fail_msg: "{{ from }} is no member; members are {{ before.member_names | join(', ') }}"

    - name: "6.2 No other learner is in the way"
      assert:
        that:
          - before.learner_names | difference([to]) | length == 0
          - not before.unstarted or new_url in before.peer_urls
        fail_msg: "another learner is there; finish it or give it up first: quorate run cancel-add"

    - name: "6.1 {{ to }} answers, and its etcd is stopped"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ to }}"
      when: to not in before.member_names and new_url not in before.peer_urls

    - name: "6. Add {{ to }}"
      include_tasks: procedures/add-member.yml
      when: to not in before.voter_names or to not in standing.overlays[0].nodes
      vars:
        node: "{{ to }}"
        peer_url: "{{ new_url }}"

    - name: "5. {{ from }} does not lead"
      etcd_move_leader:
        environment_module: "{{ environment_module }}"
        away_from: "{{ from }}"

    - name: "7.2 The new member holds the same data as the others"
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

    - name: "7.2 {{ to }} has a vote"
      assert:
        that: to in both.voter_names
        fail_msg: "{{ to }} is no voter; voters are {{ both.voter_names | join(', ') }}: quorate status"

    - name: "5. Remove {{ from }}"
      include_tasks: procedures/remove-member.yml
      vars:
        node: "{{ from }}"
        peer_url: "https://{{ hostvars[from].address }}:2380"

    - name: "7.2 Every member is a healthy voter, and all hold the same data"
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
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: final

    - name: "{{ to }} is a member in place of {{ from }}"
      assert:
        that:
          - to in after.voter_names
          - from not in after.member_names
          - to in final.overlays[0].nodes
          - from not in final.overlays[0].nodes
          - from not in final.overlays[1].nodes | default([])
        fail_msg: >-
          members are {{ after.member_names | join(', ') }};
          in {{ overlay }} stand {{ final.overlays[0].nodes | join(', ') }}, in {{ learners_overlay }}
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status
