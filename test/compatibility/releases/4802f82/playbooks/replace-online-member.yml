# Section 5, last item: replace a member whose node works, such as for another disk layout. etcd is taken off the node, the node is
# installed anew (FULL provisioning, which wipes its disk), and the member comes back in one of two ways:
#
# - `way=learner`, the default: it is removed before, and added again by section 6; it learns its data anew from the others. It can't
#   come back with a stale copy, and the others are restarted while all voters are healthy. A verified snapshot is taken before.
# - `way=rsync`, the article's: it is stopped and copied to shared storage (7.1), and put back afterwards (7.2). It stays a member with
#   its identity, and little has to be sent over the network. But BCM restarts all other voters when the node comes back, while this one
#   is still down, so that nothing can be written for that time, and a voter that does not come back costs the quorum. This must be
#   allowed: --allow voters-down. And the copy is good only while the leader does not change; where it is stale in the end, the member
#   is added anew as with `way=learner`. The course shows both.
#
# `boot` names the boot that is to end, so that a node which was installed anew is never installed a second time: run it again with
# the same words, and it goes on or finds that nothing is left to do. Without it the playbook says which boot it is now.
#
#   quorate run replace-online-member -e node=node003 -e boot=7b0c2f6e-…
#   quorate run replace-online-member -e node=node003 -e boot=7b0c2f6e-… -e way=rsync --allow voters-down
- name: Replace an online member of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node that is to be installed anew
      type: string
      pattern: "^[A-Za-z0-9_.-]+$"
    boot:
      description: The boot of the node that is to end, as /proc/sys/kernel/random/boot_id on it says now
      type: string
      default: ""
    way:
      description: How the member comes back; learner learns its data anew, rsync brings a copy of them
      type: string
      enum: [learner, rsync]
      default: learner
    copies_dir:
      description: With way=rsync, where the copies of members are, a directory a node; on shared storage that the nodes have mounted
      type: string
      default: /cm/shared/etcd-backups
    provision_timeout:
      description: Seconds that the installation may take
      type: number
      default: 3600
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
    peer_url: "https://{{ hostvars[node].address }}:2380"
    copies: "{{ copies_dir }}/{{ node }}"
  tasks:
    - name: "BCM knows the node"
      assert:
        that: node in groups.all
        fail_msg: "{{ node }}: no such host; quorate inventory lists those there are"

    - name: "1. Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "5.1 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: standing

    - name: "2. Another voter remains"
      assert:
        that: before.voter_names | difference([node]) | length > 0
        fail_msg: "{{ node }} is the only voter; move it to another node first: quorate run migrate-member"

    - name: "5. Look at the node"
      cmsh_device:
        node: "{{ node }}"
      register: device

    - name: "5. The boot that is to end is named"
      assert:
        that: boot | length == 36
        fail_msg: >-
          the disk of {{ node }} would be wiped. To do it: quorate run replace-online-member -e node={{ node }}
          -e boot={{ device.boot_id | default('its boot_id', true) }}

    # A voter that no overlay names was stopped for its copy, by an earlier run.
    - name: "1. 2. Every voter is healthy, and this version of etcd may be changed"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ stable_for + 10 if device.boot_id == boot else start_timeout }}"
      when: node not in before.voter_names or node in standing.overlays[0].nodes

    - name: "2. Every other voter is healthy"
      assert:
        that: >-
          before.members | selectattr('role', 'equalto', 'voter') | rejectattr('name', 'equalto', node)
          | rejectattr('health', 'equalto', 'healthy') | list | length == 0
        fail_msg: "{{ node }} is stopped, and another voter is not healthy; see to that first: quorate status"
      when: node in before.voter_names and node not in standing.overlays[0].nodes

    - name: "6.2 No other learner is in the way"
      assert:
        that:
          - before.learner_names | difference([node]) | length == 0
          - not before.unstarted or peer_url in before.peer_urls
        fail_msg: "another learner is there; finish it or give it up first: quorate run cancel-add"

    - name: "7.1 {{ node }} can be copied"
      assert:
        that: way == 'learner' or device.boot_id != '' or node not in standing.overlays[0].nodes
        fail_msg: "{{ node }} does not answer, so it can't be copied; without a copy: -e way=learner"

    - name: "7.1 Back {{ node }} up"
      include_tasks: procedures/backup-member.yml
      when: way == 'rsync' and device.boot_id == boot and node in before.voter_names

    - name: "5. Remove {{ node }}"
      include_tasks: procedures/remove-member.yml
      when: way == 'learner' and (device.boot_id == boot or device.boot_id == '')

    - name: "5. Install {{ node }} anew"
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
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: left

    - name: "7.2 Put {{ node }} back"
      include_tasks: procedures/restore-member.yml
      when: way == 'rsync' and node in installed.voter_names and node not in left.overlays[0].nodes
      vars:
        on_stale: leave

    # The copy was stale, or an earlier run was to bring it back by a copy and this one is not.
    - name: "5. Remove {{ node }}, which has no data to come back with"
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
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: ready

    - name: "6. Add {{ node }}"
      include_tasks: procedures/add-member.yml
      when: node not in now.voter_names or node not in ready.overlays[0].nodes

    - name: "7.2 etcd runs on {{ node }}"
      systemd_check:
        unit: etcd
        state: active
        stable_for: "{{ stable_for }}"
        timeout: "{{ start_timeout }}"
      delegate_to: "{{ node }}"

    # Nothing else finds a write that was lost: members can differ with equal terms and indexes.
    - name: "7.2 Every member is a healthy voter, and all hold the same data"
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
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: final

    - name: "{{ node }} is a member again"
      assert:
        that:
          - node in after.voter_names
          - node in final.overlays[0].nodes
          - node not in final.overlays[1].nodes | default([])
        fail_msg: >-
          voters are {{ after.voter_names | join(', ') }};
          in {{ overlay }} stand {{ final.overlays[0].nodes | join(', ') }}, in {{ learners_overlay }}
          {{ final.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}: quorate status
