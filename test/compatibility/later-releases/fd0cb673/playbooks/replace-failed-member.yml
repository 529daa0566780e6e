# Sections 3 and 5: replace a failed member. The dead member is removed first, because etcd refuses to add another while it counts. Then the
# replacement is added as in section 6. By default that is the same node with new hardware or an empty disk.
#
# The replacement must answer before anything is changed. If it will not be available soon, run remove-member now: the cluster is then
# healthy with one voter fewer, until you add the replacement.
#
#   quorate run replace-failed-member -e node=node003
- name: Replace a failed member of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node of the failed member
      type: node
    replacement:
      description: The node that takes its place
      type: node
      default: "{{ node }}"
    despite_data:
      description: Replace the member even if its data is intact and it may only need to be started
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
    new_url: "{{ site.peer_urls[replacement] }}"
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "6.1 Are the nodes free of other etcd clusters?"
      import_tasks: procedures/check-free.yml
      vars:
        wanted: ["{{ replacement }}"]

    - name: "5.1 Does {{ site.overlay }} name {{ node }}?"
      import_tasks: procedures/check-named.yml
      vars:
        leaving: "{{ node }}"

    - name: "1. Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "2. Is there a quorum?"
      assert:
        that: before.quorum_status.spare_voters >= 0
        fail_msg: >-
          {{ before.quorum_status.healthy }} of {{ before.quorum_status.voters }} voters are healthy, and a quorum needs
          {{ before.quorum_status.quorum }}. Recover a voter first, or restore the cluster from a snapshot: quorate run restore-cluster

    - name: "2. Is etcd free of alarms?"
      assert:
        that: before.alarms | length == 0
        fail_msg: >-
          etcd has the alarm {{ before.alarms | map(attribute='alarm') | unique | join(', ') }}. No member can be added until it is cleared:
          quorate status

    # An earlier run of this playbook may have done a part, or everything. Complete it.
    - name: "5. Is {{ node }} a member?"
      assert:
        that: node in before.member_names or repeated_run
        fail_msg: >-
          {{ node }} is not a member; members are {{ before.member_names | join(', ') }}. To add one:
          quorate run add-member -e node={{ replacement }}{{ site.inputs }}

    - name: "5. Has {{ node }} failed?"
      assert:
        that: >-
          node not in before.members | selectattr('role', 'equalto', 'voter') | selectattr('health', 'equalto', 'healthy') | map(attribute='name')
          or (repeated_run and node == replacement)
        fail_msg: >-
          {{ node }} is healthy, so there is nothing to replace. {{ 'To reinstall it: quorate run replace-online-member -e node=' ~ node
          if node == replacement else 'To move it to another node: quorate run migrate-member -e from=' ~ node ~ ' -e to=' ~ replacement }}{{ site.inputs }}

    - name: "6. Can {{ replacement }} become a new voter?"
      assert:
        that: node == replacement or replacement not in before.voter_names or repeated_run
        fail_msg: >-
          {{ replacement }} is already a voter, so the cluster would only lose {{ node }}. Name a node that is not a member:
          {{ site.free_nodes | difference(before.member_names) | join(', ') | default('there is none', true) }}. To have one
          member fewer: quorate run remove-member -e node={{ node }}{{ site.inputs }}

    - name: "6.2 Is the cluster free of other learners?"
      import_tasks: procedures/check-others.yml
      vars:
        joining: ["{{ site.peer_urls[node] }}", "{{ new_url }}"]

    # A removal cannot be undone, so first check everything that the replacement needs.
    - name: "6.1 Look at the nodes"
      cmsh_device:
        node: "{{ one }}"
      loop: "{{ [node, replacement] | unique }}"
      loop_control: { loop_var: one }
      register: looked

    - name: "6.1 Note the nodes that answer"
      set_fact:
        answering: "{{ looked.results | rejectattr('boot_id', 'equalto', '') | map(attribute='node') | list }}"

    - name: "6.1 Does {{ replacement }} answer?"
      assert:
        that: replacement in answering
        fail_msg: >-
          {{ replacement }} does not answer.
          {{ 'To use another node: quorate run replace-failed-member -e node=' ~ node ~ ' -e replacement=' ~ spare ~ site.inputs ~ '. '
          if spare else '' }}To only remove the failed member: quorate run remove-member -e node={{ node }}{{ site.inputs }}
      vars:
        spare: "{{ site.free_nodes | difference(before.member_names + [replacement]) | first | default('') }}"

    - name: "5. Look at the data of {{ node }}"
      etcd_node_check:
        etcd_cluster: "{{ etcd_cluster }}"
        data_dir: "{{ site.data_dir }}"
        peer_url: "{{ site.peer_urls[node] }}"
      delegate_to: "{{ node }}"
      when: node in answering and node in before.member_names
      register: held
      failed_when: false

    - name: "5. Does {{ node }} need to be replaced, not only started?"
      assert:
        that: not (held.startable | default(false)) or despite_data or repeated_run
        fail_msg: >-
          etcd is stopped on {{ node }}, and its data is intact. Start it: quorate run start-member -e node={{ node }}
          {{ '' if etcd_cluster == 'kube-default' else '-e etcd_cluster=' ~ etcd_cluster }}. If that does not
          help, replace it anyway: -e despite_data=true

    - name: "6.1 Does {{ replacement }} have enough disk space and a valid certificate?"
      etcd_node_check:
        etcd_cluster: "{{ etcd_cluster }}"
        data_dir: "{{ site.data_dir }}"
        peer_url: "{{ new_url }}"
        db_size: "{{ before.members | map(attribute='db_size') | max }}"
      delegate_to: "{{ replacement }}"
      when: replacement not in before.voter_names or node == replacement

    # A voter that does not answer is dead. A learner was added by an earlier run of this playbook, and its addition is completed.
    - name: "5. Remove {{ node }}"
      include_tasks: procedures/remove-member.yml
      when: >-
        node in before.voter_names
        and node not in before.members | selectattr('health', 'equalto', 'healthy') | map(attribute='name')
        or node != replacement
      vars:
        peer_url: "{{ site.peer_urls[node] }}"

    - name: "5.2 Is every remaining voter healthy?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ settle_timeout }}"
      register: remaining

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: overlay_state

    - name: "6. Add {{ replacement }}"
      include_tasks: procedures/add-member.yml
      when: replacement not in remaining.voter_names or replacement not in overlay_state.overlays[0].nodes
      vars:
        node: "{{ replacement }}"
        peer_url: "{{ new_url }}"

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

    - name: "Is {{ replacement }} a member?"
      assert:
        that:
          - replacement in after.voter_names
          - node == replacement or node not in after.member_names
          - replacement in final.overlays[0].nodes
          - replacement not in final.overlays[1].nodes | default([])
        fail_msg: >-
          members are {{ after.member_names | join(', ') }};
          {{ site.overlay }} has {{ final.overlays[0].nodes | join(', ') }}, {{ site.learners_overlay }} has
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status
