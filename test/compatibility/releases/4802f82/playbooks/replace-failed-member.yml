# Sections 3 and 5: replace a member that failed. The dead one is removed first: while it counts, etcd refuses to add another. Then
# the replacement is added by section 6; by default that is the same node with new hardware or an empty disk.
#
# The replacement must answer before anything is begun. Where it takes long to come, remove-member makes the cluster whole without it
# until then: one voter fewer, and none that is missed.
#
#   quorate run replace-failed-member -e node=node003
- name: Replace a failed member of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node whose member failed
      type: string
      pattern: "^[A-Za-z0-9_.-]+$"
    replacement:
      description: The node that is to be a member in its place
      type: string
      pattern: "^[A-Za-z0-9_.-]+$"
      default: "{{ node }}"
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
    new_url: "https://{{ hostvars[replacement].address }}:2380"
  tasks:
    - name: "BCM knows the nodes"
      assert:
        that: "[node, replacement] is subset(groups.all)"
        fail_msg: "{{ [node, replacement] | difference(groups.all) | unique | join(', ') }}: no such host; quorate inventory lists those there are"

    - name: "1. Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "2. There is a quorum"
      assert:
        that: before.standing.margin >= 0
        fail_msg: >-
          {{ before.standing.healthy }} of {{ before.standing.voters }} voters are healthy, and the quorum is
          {{ before.standing.quorum }}: bring a voter back first, or restore the cluster from a snapshot: quorate run restore-cluster

    - name: "5. {{ node }} failed, or was replaced already"
      assert:
        that: >-
          node == replacement or replacement in before.voter_names
          or node not in before.members | selectattr('health', 'equalto', 'healthy') | map(attribute='name')
        fail_msg: >-
          {{ node }} is healthy; to move it to another node: quorate run migrate-member -e from={{ node }} -e to={{ replacement }}

    - name: "6.2 No other learner is in the way"
      assert:
        that:
          - before.learner_names | difference([node, replacement]) | length == 0
        fail_msg: "another learner is there; finish it or give it up first: quorate run cancel-add"

    - name: "6.1 {{ replacement }} answers"
      stat:
        path: /
      delegate_to: "{{ replacement }}"

    # A voter that does not answer is dead. A learner is one that this playbook added, and is gone on with.
    - name: "5. Remove {{ node }}"
      include_tasks: procedures/remove-member.yml
      when: >-
        node in before.voter_names
        and node not in before.members | selectattr('health', 'equalto', 'healthy') | map(attribute='name')
        or node != replacement
      vars:
        peer_url: "https://{{ hostvars[node].address }}:2380"

    - name: "5.2 Every voter that remains is healthy"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ settle_timeout }}"
      register: remaining

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: standing

    - name: "6. Add {{ replacement }}"
      include_tasks: procedures/add-member.yml
      when: replacement not in remaining.voter_names or replacement not in standing.overlays[0].nodes
      vars:
        node: "{{ replacement }}"
        peer_url: "{{ new_url }}"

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

    - name: "{{ replacement }} is a member in place of what failed"
      assert:
        that:
          - replacement in after.voter_names
          - node == replacement or node not in after.member_names
          - replacement in final.overlays[0].nodes
          - replacement not in final.overlays[1].nodes | default([])
        fail_msg: >-
          members are {{ after.member_names | join(', ') }};
          in {{ overlay }} stand {{ final.overlays[0].nodes | join(', ') }}, in {{ learners_overlay }}
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status
