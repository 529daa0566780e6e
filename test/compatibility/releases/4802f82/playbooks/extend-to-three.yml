# Section 3, first scenario: extend a single-member etcd cluster to three members (or to any odd number).
# Adds one member after the other by section 6. A node that is a voter already is left as it is; a node that an earlier
# run left half-way is gone on with.
#
#   quorate run extend-to-three -e nodes=node001,node002,node003
- name: Extend an etcd cluster to an odd number of members
  hosts: headnode
  expect_hosts: 1
  params:
    nodes:
      description: All nodes that are to be members at the end, those that are members now included
      type: array
      minItems: 1
      items: { type: string, pattern: "^[A-Za-z0-9_.-]+$" }
    overlay:
      description: The configuration overlay whose nodes run etcd
      type: string
      default: kube-default-etcd
    learners_overlay:
      description: The configuration overlay that starts a node as a learner; made where it does not exist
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
  tasks:
    - name: "2. The wanted number of members is odd"
      assert:
        that:
          - nodes | length is odd
          - nodes | unique | length == nodes | length
        fail_msg: >-
          {{ nodes | length }} members tolerate no more failures than {{ nodes | length - 1 }}; name an odd number of nodes,
          each once

    - name: "BCM knows every node"
      assert:
        that: nodes is subset(groups.all)
        fail_msg: "{{ nodes | difference(groups.all) | join(', ') }}: no such host; quorate inventory lists those there are"

    - name: "1. 2. Every voter is healthy, and this version of etcd may be changed"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ stable_for + 10 }}"
      register: before

    - name: "2. Every member of now is among the members of the end"
      assert:
        that: before.member_names | difference(nodes) | length == 0
        fail_msg: >-
          {{ before.member_names | difference(nodes) | join(', ') }} would be members besides {{ nodes | join(', ') }};
          name them in nodes too, or remove them first

    - name: "6.1 Every new node answers, and its etcd is stopped"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ new_node }}"
      loop: "{{ nodes | difference(before.member_names) }}"
      loop_control: { loop_var: new_node }
      when: not before.unstarted

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: standing

    # A voter in the default overlay is complete. A learner, or a voter that still stands among the learners, is gone on with.
    - name: "6. Add {{ node }}"
      include_tasks: procedures/add-member.yml
      loop: "{{ nodes | difference(before.voter_names | intersect(standing.overlays[0].nodes)) }}"
      loop_control: { loop_var: node }
      vars:
        peer_url: "https://{{ hostvars[node].address }}:2380"

    - name: "7.2 Every member is a healthy voter, and all hold the same data"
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
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: final

    - name: "6.5 Every member stands in {{ overlay }}, and {{ learners_overlay }} is empty"
      assert:
        that:
          - nodes is subset(final.overlays[0].nodes)
          - final.overlays[1].nodes | default([]) | length == 0
          - after.voter_names | sort == nodes | sort
        fail_msg: >-
          voters are {{ after.voter_names | join(', ') }};
          in {{ overlay }} stand {{ final.overlays[0].nodes | join(', ') }}, in {{ learners_overlay }}
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status
