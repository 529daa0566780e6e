# Section 5, last item: reinstall the node of a working member, for example for another disk layout. etcd is taken off the node, the node is
# reinstalled (FULL provisioning, which wipes its disk), and the member comes back in one of two ways:
#
# - `way=learner`, the default: the member is removed before, and added again as in section 6. It gets its data from the other members, so
#   they cannot be stale, and the others are restarted only while all voters are healthy. A verified snapshot is taken before.
# - `way=rsync`, the article's way: the member is stopped, its data is copied to shared storage (7.1) and put back afterwards (7.2). It keeps
#   its identity, and little is sent over the network. But BCM restarts all other voters when the node comes back, while this one is still
#   down: nothing can be written during that time, and a voter that does not come back costs the quorum. Therefore it needs
#   --allow voters-down. The copy can be used only if the leader has not changed since. If the copy is stale, the member is added again as
#   with `way=learner`. The planned changes show both ways.
#
# `boot` is the ID of the node's current boot. After the reinstallation the ID differs, so the same command never wipes the disk twice: run it
# again to continue, or to see that nothing is left to do. Without `boot`, the playbook prints the ID and stops.
#
#   quorate run replace-online-member -e node=node003 -e boot=7b0c2f6e-…
#   quorate run replace-online-member -e node=node003 -e boot=7b0c2f6e-… -e way=rsync --allow voters-down
- name: Replace an online member of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node to reinstall
      type: node
    boot:
      description: The ID of the node's current boot, from /proc/sys/kernel/random/boot_id
      type: string
      default: ""
    way:
      description: How the member gets its data back; `learner` from the other members, `rsync` from a copy
      type: string
      enum: [learner, rsync]
      default: learner
    copies_dir:
      description: The directory for copies of members with way=rsync, with one directory per node, on shared storage that all nodes mount
      type: string
      default: /cm/shared/etcd-backups
    provision_timeout:
      description: Timeout in seconds for the installation
      type: number
      default: 3600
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
    peer_url: "{{ site.peer_urls[node] }}"
    copies: "{{ copies_dir }}/{{ node }}"
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "5.1 Does {{ site.overlay }} name {{ node }}?"
      import_tasks: procedures/check-named.yml
      vars:
        leaving: "{{ node }}"

    - name: "1. Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "5.1 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: overlay_state

    - name: "2. Will another voter remain?"
      assert:
        that: before.voter_names | difference([node]) | length > 0
        fail_msg: >-
          {{ node }} is the only voter.
          {{ 'Move it to another node first: quorate run migrate-member -e from=' ~ node ~ ' -e to=' ~ spare ~ site.inputs
          if spare else 'Another node without etcd is needed first, to which it can be moved' }}
      vars:
        spare: "{{ site.free_nodes | difference([node]) | first | default('') }}"

    # Otherwise the disk would be wiped, and the cluster would gain a member.
    - name: "5. Is {{ node }} a member?"
      assert:
        that: node in before.member_names or repeated_run
        fail_msg: >-
          {{ node }} is not a member; members are {{ before.member_names | join(', ') }}. To add it:
          quorate run add-member -e node={{ node }}{{ site.inputs }}

    - name: "5. Look at the node"
      cmsh_device:
        node: "{{ node }}"
      register: device

    - name: "5. Is `boot` given?"
      assert:
        that: boot | length == 36
        fail_msg: >-
          this wipes the disk of {{ node }}. To confirm, name its current boot: quorate run replace-online-member -e node={{ node }}
          -e boot={{ device.boot_id | default('its boot_id', true) }}{{ site.inputs }}

    # If an earlier run has reinstalled the node, only the rest of that run is left.
    - name: "5. Is {{ node }} still in the boot given by `boot`?"
      assert:
        that: device.boot_id in ['', boot] or node not in before.voter_names or node not in overlay_state.overlays[0].nodes or repeated_run
        fail_msg: >-
          {{ node }} has rebooted since boot {{ boot }}, and is a member. To reinstall it again: quorate run replace-online-member
          -e node={{ node }} -e boot={{ device.boot_id }}{{ site.inputs }}

    # A voter that is in no overlay was stopped by an earlier run, which copied it.
    - name: "1. 2. Is every voter healthy, and is this version of etcd safe to change?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ stable_for + 10 if device.boot_id == boot else start_timeout }}"
      when: node not in before.voter_names or node in overlay_state.overlays[0].nodes

    - name: "2. Is every other voter healthy?"
      assert:
        that: >-
          before.members | selectattr('role', 'equalto', 'voter') | rejectattr('name', 'equalto', node)
          | rejectattr('health', 'equalto', 'healthy') | list | length == 0
        fail_msg: "{{ node }} is stopped, and another voter is not healthy. Fix that first: quorate status"
      when: node in before.voter_names and node not in overlay_state.overlays[0].nodes

    - name: "6.2 Is the cluster free of other learners?"
      import_tasks: procedures/check-others.yml
      vars:
        joining: ["{{ peer_url }}"]

    - name: "6.1 Does {{ node }} have enough disk space?"
      etcd_node_check:
        etcd_cluster: "{{ etcd_cluster }}"
        data_dir: "{{ site.data_dir }}"
        peer_url: "{{ peer_url }}"
        db_size: "{{ before.members | map(attribute='db_size') | max }}"
      delegate_to: "{{ node }}"
      when: device.boot_id == boot

    - name: "7.1 Can {{ node }} be copied?"
      assert:
        that: way == 'learner' or device.boot_id != '' or node not in overlay_state.overlays[0].nodes
        fail_msg: "{{ node }} does not answer, so it cannot be copied. To reinstall it without a copy: -e way=learner"

    - name: "7.1 Back up {{ node }}"
      include_tasks: procedures/backup-member.yml
      when: way == 'rsync' and device.boot_id == boot and node in before.voter_names

    - name: "5. Remove {{ node }}"
      include_tasks: procedures/remove-member.yml
      when: way == 'learner' and (device.boot_id == boot or device.boot_id == '')

    - name: "5. Reinstall {{ node }}"
      cmsh_device:
        node: "{{ node }}"
        provision: FULL
        other_than_boot: "{{ boot }}"
        timeout: "{{ provision_timeout }}"
        environment_module: "{{ environment_module }}"

    - name: "5. Look at the members"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: installed

    - name: "5. Look at the overlays again"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: left

    - name: "7.2 Restore {{ node }}"
      include_tasks: procedures/restore-member.yml
      when: way == 'rsync' and node in installed.voter_names and node not in left.overlays[0].nodes
      vars:
        on_stale: leave

    # Either the copy was stale, or an earlier run used way=rsync and this one does not.
    - name: "5. Remove {{ node }}, whose data cannot be restored"
      include_tasks: procedures/remove-member.yml
      when: >-
        node in installed.voter_names and node not in left.overlays[0].nodes
        and (check_mode or way == 'learner' or put_back.stale | default('') != '')

    - name: "6. Look at the members"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: now

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: ready

    - name: "6. Add {{ node }}"
      include_tasks: procedures/add-member.yml
      when: node not in now.voter_names or node not in ready.overlays[0].nodes

    - name: "7.2 Does etcd run on {{ node }}?"
      systemd_check:
        unit: etcd
        state: active
        stable_for: "{{ stable_for }}"
        timeout: "{{ start_timeout }}"
      delegate_to: "{{ node }}"

    # Only comparing the data reveals a lost write: members can differ although their terms and indexes are equal.
    - name: "7.2 Is every member a healthy voter, with the same data?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        learners: 0
        equal_hashes: true
        stable_for: "{{ stable_for }}"
        timeout: "{{ start_timeout }}"
      register: after

    - name: "6.5 Look at the overlays again"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: final

    - name: "Is {{ node }} a member again?"
      assert:
        that:
          - node in after.voter_names
          - node in final.overlays[0].nodes
          - node not in final.overlays[1].nodes | default([])
        fail_msg: >-
          voters are {{ after.voter_names | join(', ') }};
          {{ site.overlay }} has {{ final.overlays[0].nodes | join(', ') }}, {{ site.learners_overlay }} has
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status
