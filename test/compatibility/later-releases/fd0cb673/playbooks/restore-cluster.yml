# Beyond the article: create a new etcd cluster from a snapshot, after a majority of the voters is lost for good. Everything written after the
# snapshot is lost. First recover the members that can be recovered: quorate status.
#
# Every member of `nodes` is restored from the same file, with a new cluster token. etcd derives its IDs from URLs and token, so members with
# data of the old cluster cannot join the new one. BCM still starts etcd with the old token, which etcd ignores once it has a data directory.
# The old members are fenced: they are taken out of all overlays, etcd is confirmed to be stopped on every node that answers, and old data
# are moved aside, never deleted. Members that do not answer must be named in `lost`: if they were only cut off, they could still have a
# quorum and serve clients.
#
# All API servers of Kubernetes are stopped meanwhile, because they remember revisions that the new cluster does not have. Where the
# installed etcd can, the revision is bumped and marked compacted, so that all other watchers list their keys again.
#
# If the run is interrupted, run it again. While there is no quorum, it starts over with another token. Once the cluster restored from this
# snapshot has a quorum, it completes the remaining steps. Otherwise it refuses to replace a cluster that has a quorum, unless `despite_quorum`
# is set. To give up an interrupted restore before any data were replaced: quorate run start-cluster.
#
# Stopping what is left of the old cluster needs `--allow`; the plan names the risk to allow.
#
#   quorate run restore-cluster -e nodes=node001,node002,node003 -e snapshot=/cm/shared/backup/etcd/etcd-node001-20260401083000
- name: Restore an etcd cluster from a snapshot
  hosts: headnode
  expect_hosts: 1
  lowers_fault_tolerance: true
  params:
    nodes:
      description: The nodes of the restored cluster; an odd number
      type: nodes
      minItems: 1
    snapshot:
      description: The snapshot, on storage that all nodes mount; if omitted, the newest snapshots are listed
      type: string
      pattern: "^(/[^\\n]*)?$"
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
    stable_for:
      description: Seconds that every voter must be healthy at the end
      type: number
      minimum: 0
      default: 6
    start_timeout:
      description: Timeout in seconds for BCM to issue certificates and start the members
      type: number
      default: 300
    stop_timeout:
      description: Timeout in seconds for BCM to stop the old members
      type: number
      default: 120
    api_hosts:
      description: The hosts with an API server of Kubernetes, or `none`; read from BCM by default
      type: nodes
      unlisted: true
      default: []
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    record: "{{ backup_dir }}/{{ etcd_cluster }}.restored.json"
    old: "{{ (looked.results | map(attribute='node') | list + before.members | map(attribute='node') | list) | unique | intersect(groups.all) }}"
  tasks:
    - name: "2. Is the number of members odd?"
      assert:
        that:
          - nodes | length is odd
          - nodes | unique | length == nodes | length
        fail_msg: >-
          {{ nodes | length }} members tolerate no more failures than {{ nodes | length - 1 }}; name an odd
          number of different nodes

    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "6.1 Are the nodes free of other etcd clusters?"
      import_tasks: procedures/check-free.yml
      vars:
        wanted: "{{ nodes }}"

    - name: "4. Is the snapshot valid?"
      etcd_snapshot_check:
        path: "{{ snapshot }}"
        directory: "{{ backup_dir }}"
        without_checksum: "{{ without_checksum }}"
        environment_module: "{{ environment_module }}"
      delegate_to: "{{ nodes[0] }}"
      register: file

    - name: "5.1 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: overlay_state

    - name: "4. Look for an earlier restore"
      etcd_restore_record:
        path: "{{ record }}"
      register: earlier

    # An interrupted run has already emptied the overlays, and recorded which nodes were in them.
    - name: "2. Look at the nodes"
      cmsh_device:
        node: "{{ one }}"
      loop: >-
        {{ (nodes + site.nodes + overlay_state.overlays[0].nodes + overlay_state.overlays[1].nodes + lost + earlier.record.fenced)
        | unique | intersect(groups.all) }}
      loop_control: { loop_var: one }
      register: looked

    - name: "2. Note the nodes that do not answer"
      set_fact:
        silent: "{{ looked.results | selectattr('boot_id', 'equalto', '') | map(attribute='node') | list }}"

    - name: "2. Does every node of the restored cluster answer?"
      assert:
        that: nodes | intersect(silent) | length == 0
        fail_msg: >-
          {{ nodes | intersect(silent) | join(', ') }} must answer before the cluster can be restored on them; switch them on, or name other nodes

    - name: "1. Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
        without_quorum: tell
        via: "{{ looked.results | map(attribute='node') | difference(silent) }}"
      register: before

    - name: "4. Look at the data on the nodes"
      etcd_data_check:
        data_dir: "{{ site.data_dir }}"
        environment_module: "{{ environment_module }}"
      delegate_to: "{{ one }}"
      loop: "{{ looked.results | map(attribute='node') | difference(silent) }}"
      loop_control: { loop_var: one }
      register: held

    - name: "6.3 Look at the API servers of Kubernetes"
      api_server_status:
        hosts: "{{ (site.api_hosts + looked.results | map(attribute='node') | list) | unique if site.api_hosts else [] }}"
        other_urls: "{{ site.taken_urls }}"
        required: true
      register: api

    - name: "2. Is the cluster to be restored, and can every node do it?"
      etcd_restore_plan:
        nodes: "{{ nodes }}"
        despite_quorum: "{{ despite_quorum }}"
        snapshot: "{{ file }}"
        earlier: "{{ earlier }}"
        cluster: "{{ before }}"
        data: "{{ held.results }}"
        site: "{{ site }}"
        overlay: "{{ overlay_state.overlays[0] }}"
        api_servers: "{{ api.servers }}"
        old_nodes: "{{ old }}"
        environment_module: "{{ environment_module }}"
      register: plan

    # A surviving node may hold writes that were acknowledged after the snapshot. Losing them needs --allow newer-data.
    - name: "4. Is the snapshot at least as new as the data on the nodes?"
      assert:
        that: plan.newer_node == '' or 'newer-data' in allowed_risks
        fail_msg: >-
          {{ plan.newer_node }} holds newer data than the snapshot: {{ plan.newer_data }}; the snapshot ends at revision {{ file.revision }},
          written {{ file.written_at }}. To discard the newer data: --allow newer-data. To restore the data of {{ plan.newer_node }} instead:
          quorate run snapshot-without-quorum -e node={{ plan.newer_node }} -e nodes={{ nodes | join(',') }}{{ site.inputs }}

    - name: "Restore the cluster"
      include_tasks: procedures/restore-cluster.yml
      when: plan.restores

    - name: "Report that the data are not restored again"
      debug:
        msg: >-
          this cluster is the one that an earlier run restored from {{ snapshot }}. It keeps its data, and only the remaining steps are
          made. To go back to the snapshot once more, run the playbook again with -e despite_quorum=true
      when: not plan.restores

    # Check mode still sees the old cluster, so it cannot verify the new one.
    - name: "Verify the new cluster"
      when: not (plan.restores and check_mode)
      block:
        - name: "7.2 Is every member a healthy voter, with the same data?"
          etcd_health:
            environment_module: "{{ environment_module }}"
            via: "{{ nodes }}"
            learners: 0
            equal_hashes: true
            stable_for: "{{ stable_for }}"
            timeout: "{{ start_timeout }}"
          register: seen

        - name: "Is this the restored cluster, with the requested members?"
          assert:
            that:
              - seen.cluster_id == plan.record.cluster_id
              - seen.members | map(attribute='node') | sort == nodes | sort
            fail_msg: >-
              the cluster {{ seen.cluster_id }} of {{ seen.voter_names | sort | join(', ') }} is not the one restored on
              {{ nodes | sort | join(', ') }}. To see the current members: quorate status

        - name: "5.1 Read again how BCM runs etcd"
          import_tasks: procedures/site.yml

        - name: "6.5 Does BCM run etcd on exactly the members?"
          assert:
            that: site.nodes | sort == nodes | sort
            fail_msg: "BCM runs etcd on {{ site.nodes | sort | join(', ') }}, not on {{ nodes | sort | join(', ') }}: quorate status"

        # Old members must never run with their old data again. For nodes that do not answer now, run this playbook again later.
        - name: "5.2 Look at the nodes of the old members"
          cmsh_device:
            node: "{{ one }}"
          loop: "{{ plan.record.fenced }}"
          loop_control: { loop_var: one }
          register: fenced

        - name: "5.2 Move their data aside"
          directory:
            path: "{{ site.data_dir }}"
            state: empty
            mode: "0700"
            unless_active: etcd
            environment_module: "{{ environment_module }}"
            via: "{{ nodes }}"
          delegate_to: "{{ one }}"
          loop: "{{ fenced.results | rejectattr('boot_id', 'equalto', '') | map(attribute='node') | list }}"
          loop_control: { loop_var: one }

        - name: "5.2 Move their write-ahead logs aside"
          include_tasks: procedures/move-wal-aside.yml
          loop: "{{ fenced.results | reject('skipped') | rejectattr('boot_id', 'equalto', '') | map(attribute='node') | list }}"
          loop_control: { loop_var: stopped_node }

        - name: "6.3 Start the API servers"
          import_tasks: procedures/start-api-servers.yml
          vars:
            serving_nodes: "{{ nodes }}"

        # The snapshot may hold an older list of members.
        - name: "6.3 Update the API servers"
          import_tasks: procedures/update-api-servers.yml

        - name: "4. Record that the restore is finished"
          copy:
            dest: "{{ record }}"
            content: "{{ plan.record | combine({'finished': true, 'revision': revision}) | to_json }}\n"
          when: not plan.record.finished
          vars:
            revision: "{{ seen.members | map(attribute='revision') | max }}"

        - name: "6.3 Check the API servers of Kubernetes"
          import_tasks: procedures/check-api-servers.yml

    - name: "6.3 What else to restart"
      debug:
        msg: "{{ plan.watchers }}"
      when: plan.watchers != '' and not plan.record.finished
