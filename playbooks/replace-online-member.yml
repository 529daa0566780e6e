# Reinstalls the node of a working member, for example for another disk layout. etcd is taken off the node, BCM
# provisions it with FULL, which wipes its disk, and the member comes back in one of two ways:
#
# - `way=learner`, the default: the member is removed before, and added again. It gets its data from the other members,
#   so they cannot be stale, and the others are restarted only while all voters are healthy.
# - `way=rsync`: the member is stopped, its data are copied to shared storage, and put back afterwards. It keeps its
#   identity, and little is sent over the network. But BCM restarts all other voters while this one is still down:
#   nothing can be written during that time, and a voter that does not come back costs the quorum. So it needs --allow
#   voters-down. If the leader has changed since, the copy is stale. If it is stale or gone, the member is added again
#   as with `way=learner`. The storage of `copies_dir` must be mounted, have room, and not be on the node's own disks.
#
# `boot` is the ID of the node's current boot. After the reinstallation the ID differs, so the same command never wipes
# the disk twice: run it again to continue, or to see that nothing is left to do. At a terminal, quorate reads the ID
# itself, and takes that of an unfinished run if there is one. With --yes or without a terminal, the playbook prints the
# ID and stops.
#
#   quorate run replace-online-member -e node=node003
#   quorate run replace-online-member -e node=node003 -e boot=7b0c2f6e-… -e way=rsync --allow voters-down

# docs/article has the article's procedures as short playbooks that call the same modules directly.
- name: Replace an online member of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node: { type: node, description: The node to reinstall }
    boot: { type: string, default: "", description: "The ID of the node's boot, from /proc/sys/kernel/random/boot_id" }
    way:
      type: string
      enum: [learner, rsync]
      default: learner
      description: Whether the data come from the other members or from a copy
    provision_timeout: { type: number, default: 3600, description: Timeout in seconds for the installation }
  common_params:
    [copies_dir, overlay, learners_overlay, etcd_cluster, spool, config_dir, api_manifests, backup_dir, keep,
     stable_for, start_timeout, stall_timeout, stop_timeout, settle_timeout]
  vars:
    has_old_boot: "{{ plan.boot_id == boot }}"
    was_reinstalled: "{{ not has_old_boot and plan.boot_id != '' }}"
    is_stopped_voter: "{{ node in installed.voter_nodes and node not in site.configured_nodes }}"
    old_id: "{{ plan.member_ids[node] | default('') }}"
    was_put_back: "{{ put_back.stale | default('gone') == '' }}"
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that {{ node }} can be reinstalled
          etcd_preconditions:
            of: replace-online-member
            node: "{{ node }}"
            boot: "{{ boot }}"
            way: "{{ way }}"
            copies_dir: "{{ copies_dir }}"
            backup_dir: "{{ backup_dir }}"
            site: "{{ site }}"
            repeated: "{{ repeated_run }}"
          register: plan
        - name: Check that all voters are healthy
          etcd_health: { stable_for: "{{ stable_for }}",
            timeout: "{{ stable_for + 10 if has_old_boot else start_timeout }}" }
          when: not plan.has_stopped_voter
        - import_tasks: steps/check-nodes.yml
        - name: Report that {{ node }} is not reinstalled again
          debug:
            msg: "{{ node }} has rebooted since boot {{ boot }}, so it is not reinstalled; only the remaining steps run"
          when: was_reinstalled

    # cmsh_overlay moves voters that an earlier run has left in the learners' overlay to that of the voters.
    - include_tasks: steps/add-member.yml
      vars: { steps: "{{ plan.node_steps[node] }}" }
      loop: "{{ plan.to_settle }}"
      loop_control: { loop_var: node }

    # cmsh_overlay stops the member, and rsync_dir copies its data to shared storage.
    - include_tasks: steps/backup-member.yml
      when: way == 'rsync' and has_old_boot and node in plan.voter_nodes

    # cmsh_overlay stops the member, and etcdctl_member removes it.
    - include_tasks: steps/remove-member.yml
      vars: { steps: [hand-over, stop, remove-entry, set-data-aside] }
      when: way == 'learner' and not was_reinstalled
    # An earlier run has reinstalled the node, and its new member has failed before the promotion.
    - include_tasks: steps/remove-member.yml
      vars: { steps: "{{ plan.node_steps[node] }}" }
      when: was_reinstalled and node in plan.to_free | difference(plan.voter_nodes)

    # Section 5 of the vendor's article, which knows only `way=rsync`.
    - name: Reinstall {{ node }}
      block:
        - name: Reinstall {{ node }}
          cmsh_device:
            node: "{{ node }}"
            provision: FULL
            other_than_boot: "{{ boot }}"
            timeout: "{{ provision_timeout }}"
          register: installation
        - import_tasks: steps/read-site.yml
        - name: Read the members
          etcd_status:
          register: installed
        - name: Check that {{ node }} has come back with the address of its member
          assert:
            that: node in installed.member_nodes or old_id not in installed.members | map(attribute='id')
            fail_msg: "{{ node }} has another address than before, so its member {{ old_id }} cannot come back there"
            next: status

    - when: is_stopped_voter
      block:
        # rsync_dir puts the copy back, and cmsh_overlay starts the member.
        - include_tasks: platforms/bcm/put-copy-back.yml
          when: way == 'rsync'
        # The copy is of no use, or an earlier run had way=rsync and this one has not. A dry run plans for both cases.
        - include_tasks: steps/remove-member.yml
          vars: { steps: [hand-over, stop, remove-entry, set-data-aside], is_wiped: "{{ installation is changed }}" }
          when: check_mode or not was_put_back

    - name: Add {{ node }}
      block:
        - name: Read the members again
          etcd_status:
          register: now
        - include_tasks: steps/remove-member.yml
          vars: { steps: [save-data, set-data-aside] }
          when: node not in now.member_nodes
        # etcdctl_member adds a learner, and cmsh_overlay starts it. After systemd_check and wait_for_learner,
        # etcdctl_member promotes it.
        - include_tasks: steps/add-member.yml
          vars: { steps: "{{ plan.node_steps[node] }}" }
          when: node not in now.voter_nodes

    - import_tasks: platforms/bcm/update-member-lists.yml

    - name: Verify
      block:
        - name: Wait until all voters are healthy and hold the same data
          etcd_health: { learners: 0, equal_hashes: true, stable_for: "{{ stable_for }}", count_proven: true,
            timeout: "{{ start_timeout }}" }
        - name: Check that the members are as requested
          etcd_postconditions: { voters: ["{{ node }}"], gone: "{{ plan.gone }}", site: "{{ site }}" }
