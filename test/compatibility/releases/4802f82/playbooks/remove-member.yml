# Section 5: remove a member, dead or alive, voter or learner, started or not. Its data is moved aside, not deleted.
# The last voter can't be removed, nor a healthy one while another is down.
#
#   quorate run remove-member -e node=node003
- name: Remove a member from an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node that is to be no member at the end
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

    - name: "2. Another voter remains"
      assert:
        that: before.voter_names | difference([node]) | length > 0
        fail_msg: "{{ node }} is the only voter; to move it to another node: quorate run migrate-member"

    - name: "5. Remove {{ node }}"
      include_tasks: procedures/remove-member.yml
      vars:
        peer_url: "https://{{ hostvars[node].address }}:2380"

    - name: "5.2 Look at the cluster again"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: after

    - name: "5.1 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: final

    - name: "5.2 {{ node }} is no member, and etcd has a quorum"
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
