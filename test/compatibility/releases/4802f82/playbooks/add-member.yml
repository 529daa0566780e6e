# Section 6: add one node as a member. A node that is a voter already is left as it is; one that an earlier run left half-way is
# gone on with. Even numbers of voters tolerate no more failures than the odd number below them, so they must be asked for.
#
#   quorate run add-member -e node=node003
- name: Add a member to an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node that is to be a member at the end
      type: string
      pattern: "^[A-Za-z0-9_.-]+$"
    even:
      description: Whether an even number of voters at the end is wanted
      type: boolean
      default: false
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
    settle_timeout:
      description: Seconds that the members may take to be healthy again after a change
      type: number
      minimum: 1
      default: 60
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    node_url: "https://{{ hostvars[node].address }}:2380"
  tasks:
    - name: "BCM knows the node"
      assert:
        that: node in groups.all
        fail_msg: "{{ node }}: no such host; quorate inventory lists those there are"

    - name: "1. 2. Every voter is healthy, and this version of etcd may be changed"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ stable_for + 10 }}"
      register: before

    - name: "2. The number of voters at the end is odd, or an even one was asked for"
      assert:
        that: even or node in before.voter_names or (before.voters + 1) is odd
        fail_msg: >-
          {{ before.voters + 1 }} voters tolerate no more failures than {{ before.voters }}; to go on to an odd number:
          quorate run extend-to-three; or say -e even=true

    - name: "6.2 No other learner is in the way"
      assert:
        that:
          - before.learner_names | difference([node]) | length == 0
          - not before.unstarted or node_url in before.peer_urls
        fail_msg: "another learner is there; finish it or give it up first: quorate run cancel-add"

    - name: "6.1 {{ node }} answers, and its etcd is stopped"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ node }}"
      when: node not in before.member_names and node_url not in before.peer_urls

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: standing

    - name: "6. Add {{ node }}"
      include_tasks: procedures/add-member.yml
      when: node not in before.voter_names or node not in standing.overlays[0].nodes
      vars:
        peer_url: "{{ node_url }}"

    - name: "7.2 Every member is a healthy voter, and all hold the same data"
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
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: final

    - name: "6.5 {{ node }} is a voter and stands in {{ overlay }}"
      assert:
        that:
          - node in after.voter_names
          - node in final.overlays[0].nodes
          - node not in final.overlays[1].nodes | default([])
        fail_msg: >-
          voters are {{ after.voter_names | join(', ') }};
          in {{ overlay }} stand {{ final.overlays[0].nodes | join(', ') }}, in {{ learners_overlay }}
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status
