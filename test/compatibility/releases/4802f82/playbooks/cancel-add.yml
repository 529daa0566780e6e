# Gives up a node that section 6 left as a learner: a stuck learner blocks every other addition. It is removed from etcd, taken
# out of the overlays, and what it had learned is moved aside. A voter is refused: that is what remove-member is for.
#
#   quorate run cancel-add -e node=node003
- name: Give up a learner
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node that was to become a member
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
    backup_dir:
      description: Where snapshots go; on storage that is not tied to a node
      type: string
      default: /cm/shared/backup/etcd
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
  tasks:
    - name: "BCM knows the node"
      assert:
        that: node in groups.all
        fail_msg: "{{ node }}: no such host; quorate inventory lists those there are"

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

    - name: "6. {{ node }} has no vote"
      assert:
        that:
          - node not in before.voter_names
          - >-
            before.members | selectattr('peer_url', 'equalto', 'https://' ~ hostvars[node].address ~ ':2380')
            | selectattr('role', 'equalto', 'voter') | list | length == 0
        fail_msg: "{{ node }} is a voter already; to remove it: quorate run remove-member -e node={{ node }}"

    - name: "5. Remove {{ node }}"
      include_tasks: procedures/remove-member.yml
      vars:
        peer_url: "https://{{ hostvars[node].address }}:2380"

    - name: "5.2 Look at the cluster again"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: after

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: final

    - name: "6. {{ node }} is no member, and no overlay starts it"
      assert:
        that:
          - node not in after.member_names
          - after.standing.margin >= 0
          - node not in final.overlays[0].nodes
          - node not in final.overlays[1].nodes | default([])
        fail_msg: >-
          members are {{ after.member_names | join(', ') }}, not healthy {{ after.members | rejectattr('health', 'equalto', 'healthy') | map(attribute='name') | join(', ') | default('none', true) }};
          in {{ overlay }} stand {{ final.overlays[0].nodes | join(', ') }}, in {{ learners_overlay }}
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status

    - name: "7.2 The voters that remain hold the same data"
      etcd_health:
        environment_module: "{{ environment_module }}"
        equal_hashes: true
        stable_for: 2
        timeout: "{{ settle_timeout }}"
      when: after.standing.healthy == after.standing.voters
