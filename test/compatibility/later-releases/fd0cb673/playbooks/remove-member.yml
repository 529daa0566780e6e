# Section 5: remove a member: dead or alive, voter or learner, started or not. Its data is moved aside, not deleted.
# The last voter cannot be removed, nor can a healthy voter while another is down.
#
#   quorate run remove-member -e node=node003
- name: Remove a member from an etcd cluster
  hosts: headnode
  expect_hosts: 1
  lowers_fault_tolerance: true
  params:
    node:
      description: The node whose member to remove
      type: node
      default: ""
    id:
      description: The ID of the member in hex, instead of `node`, for a member on a host that BCM does not know
      type: string
      pattern: "^[0-9A-Fa-f]{0,16}$"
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
    backup_dir:
      description: The directory for snapshots, on storage that is not tied to a node
      type: string
      default: /cm/shared/backup/etcd
    keep:
      description: How many of the newest snapshots of each member, and of the data directories moved aside on each node, to keep; 0 keeps all
      type: integer
      minimum: 0
      default: 0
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
  tasks:
    - name: "Find the member"
      import_tasks: procedures/find-member.yml

    - name: "2. Will another voter remain?"
      assert:
        that: before.members | selectattr('role', 'equalto', 'voter') | rejectattr('id', 'in', meant | map(attribute='id') | list) | list | length > 0
        fail_msg: >-
          {{ host }} is the only voter.
          {{ 'To move it to another node: quorate run migrate-member -e from=' ~ host ~ ' -e to=' ~ spare ~ site.inputs
          if spare else 'Another node without etcd is needed first, to which it can be moved' }}
      vars:
        spare: "{{ site.free_nodes | difference([host]) | first | default('') }}"

    - name: "5.1 Does {{ site.overlay }} name the node?"
      import_tasks: procedures/check-named.yml
      vars:
        leaving: "{{ host }}"

    - name: "5. Remove {{ host }}"
      include_tasks: procedures/remove-member.yml
      when: host != ''
      vars:
        node: "{{ host }}"
        peer_url: "{{ site.peer_urls[host] }}"
        member_name: "{{ meant | map(attribute='name') | first | default('') }}"

    - name: "5.2 Remove the member {{ id }}"
      include_tasks: procedures/remove-unknown-member.yml
      when: host == '' and meant | length > 0
      vars:
        member: "{{ meant[0] }}"

    - name: "5.2 Look at the cluster again"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: after

    - name: "5.1 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: final

    - name: "5.2 Is the member gone, and is there a quorum?"
      assert:
        that:
          - after.members | map(attribute='id') | intersect(meant | map(attribute='id')) | length == 0
          - after.quorum_status.spare_voters >= 0
          - host not in final.overlays[0].nodes
          - host not in final.overlays[1].nodes | default([])
        fail_msg: >-
          members are {{ after.member_names | join(', ') }}, not healthy
          {{ after.members | rejectattr('health', 'equalto', 'healthy') | map(attribute='name') | join(', ') | default('none', true) }};
          {{ site.overlay }} has {{ final.overlays[0].nodes | join(', ') }}, {{ site.learners_overlay }} has
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status

    - name: "7.2 Do the remaining voters hold the same data?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        known_alarms: "{{ before.alarms }}"
        equal_hashes: true
        stable_for: 2
        timeout: "{{ settle_timeout }}"
      when: after.quorum_status.healthy == after.quorum_status.voters

    - name: "Alarms"
      import_tasks: procedures/tell-alarms.yml
      vars:
        seen: "{{ after }}"
