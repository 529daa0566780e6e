# Creates a new etcd cluster from a snapshot, after a majority of the voters is lost for good. Everything written after
# the snapshot is lost. First recover the members that can be recovered: quorate status.
#
# Every member of `nodes` is restored from the same file, with a new cluster token. etcd derives its IDs from URLs and
# token, so members with data of the old cluster cannot join the new one. The old members are fenced: they are no longer
# set up to run etcd, etcd is confirmed to be stopped on every node that answers, and old data are moved aside. BCM may
# delete it there at the next boot, so data that the snapshot lacks are also saved in `backup_dir`/replaced. Members
# that do not answer must be named in `lost`: if they were only cut off, they could still have a quorum and serve
# clients. Under BCM, their data are protected from every boot, as by protect-data, until they are saved.
#
# All API servers of Kubernetes are stopped meanwhile, because they remember revisions that the new cluster does not
# have. Where the installed etcd can, the revision is bumped and marked compacted, so that all other watchers list their
# keys again.
#
# If the old cluster has a quorum, the new data are built while it still serves. If it has accepted writes by the time
# it is stopped, and `--allow newer-data` is not given, it is started again.
#
# If the run is interrupted, run it again. While there is no quorum, it starts over with another token. Once the cluster
# restored from this snapshot has a quorum, it completes the remaining steps. Otherwise it refuses to replace a cluster
# that has a quorum, unless `despite_quorum` is set. To give up an interrupted restore before any data were replaced:
# quorate run start-cluster.
#
# Stopping what is left of the old cluster needs `--allow`; the plan names the risk to allow.
#
#   quorate run restore-cluster -e nodes=node001..node003 -e snapshot=/cm/shared/backup/etcd/etcd-node001-20260401083000
#
# The snapshot must be unpacked, and is copied to the nodes that lack it. That of an off-site copy is kept in the folder
# `offsite` of `backup_dir`. Building the data ahead needs free space for twice the snapshot, the database and 256 MB;
# with less, etcd is stopped first. Under systemd, one host with a member's settings must answer. Under kubeadm, restore
# onto nodes that are left, and add others later. Under BCM, a category or the head nodes are put back into the overlay
# only if all of their former members are in `nodes`.
- name: Restore an etcd cluster from a snapshot
  hosts: headnode
  expect_hosts: 1
  lowers_fault_tolerance: true
  params:
    nodes: { type: nodes, minItems: 1, description: The nodes of the restored cluster; an odd number }
    snapshot:
      description: >-
        The snapshot, on a node of the cluster or the head node, or an off-site copy; if omitted, the newest snapshots
        are listed
      type: string
      pattern: "^(/[^\\n]*|[A-Za-z0-9_.-]+:[^\\n]*)?$"
      default: ""
    lost:
      description: Nodes of old members that do not answer, and that you know to be off or lost
      type: nodes
      unlisted: true
      default: []
    despite_quorum:
      description: Restore the snapshot even if the cluster has a quorum, for example after data were deleted by mistake
      type: boolean
      default: false
    without_checksum:
      description: Accept a bare copy of member/snap/db as the snapshot, although it has no checksum
      type: boolean
      default: false
  common_params:
    [overlay, learners_overlay, etcd_cluster, spool, config_dir, backup_dir, stable_for, start_timeout, stop_timeout,
     api_hosts, api_manifests, offsite_key, scratch_dir]
  vars:
    record: "{{ backup_dir }}/{{ site.etcd_cluster }}.restored.json"
    # Without a head node there may be no shared storage, so each node gets the record.
    record_hosts: "{{ [inventory_hostname] if site.traits.has_head_node else nodes }}"
  tasks:
    - import_tasks: steps/plan-restore.yml

    - include_tasks: steps/restore-cluster.yml
      when: restore.restores

    - include_tasks: steps/start-restored-cluster.yml
      when: restore.starts

    - include_tasks: platforms/{{ site.steps }}/mark-restored-nodes.yml
      when: site.traits.writes_settings and not restore.record.finished

    # Not every platform keeps etcd from starting on the nodes that were off during the restore.
    - include_tasks: platforms/{{ site.steps }}/stop-cluster.yml
      vars: { old_nodes: "{{ restore.record.fenced | difference(plan.silent) }}" }
      when: not site.traits.fences_absent_nodes and not restore.restores

    - include_tasks: steps/finish-restore.yml
      vars: { is_foreseen: "{{ restore.starts and new_quorum is skipped }}" }

    - name: Show what else to restart
      debug: { msg: "{{ restore.watchers }}" }
      when: restore.watchers != '' and not restore.record.finished
