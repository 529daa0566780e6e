# Takes a snapshot of the data of one member of a cluster without quorum, whether its etcd runs or not. The data may be
# newer than any earlier snapshot. Ends with the command that restores the cluster from it. `status` also uses it to
# save each of two histories of the data.
#
#   quorate run snapshot-without-quorum -e node=node001
#
# If the member was killed and does not answer, the snapshot can lack the writes of its last 100 ms.
- name: Take a snapshot of one member without quorum
  hosts: headnode
  expect_hosts: 1
  params:
    node: { type: node, description: The node whose data to save }
    nodes:
      type: nodes
      unlisted: true
      default: []
      description: "The nodes of the restored cluster; by default, an odd number of those that run etcd now and answer"
  common_params: [overlay, etcd_cluster, spool, backup_dir, keep]
  tasks:
    - name: Check {{ node }}
      block:
        - import_tasks: steps/read-site.yml
        - name: Read the data of {{ node }}
          etcd_data_check: { data_dir: "{{ site.data_dirs[node] }}" }
          delegate_to: "{{ node }}"
          register: held
        - name: Check that {{ node }} holds data
          assert:
            that: held.written_at != ''
            fail_msg: "{{ site.data_dirs[node] }} on {{ node }} has no etcd data"
            next: status
        - name: Warn if a boot deletes the snapshot
          etcd_backup_place: { directory: "{{ backup_dir }}", nodes: ["{{ node }}"], required: false }

    - name: Take a snapshot of {{ node }}
      block:
        - name: Take a snapshot of {{ node }}
          etcd_snapshot:
            member: "{{ node }}"
            without_quorum: true
            data_dir: "{{ site.data_dirs[node] }}"
            directory: "{{ backup_dir }}"
            keep: "{{ keep }}"
          register: saved
        - name: Say that it holds no keys
          when: held.revision == 1
          debug:
            msg: "{{ saved.path }} holds no keys, so a restore from it would give an empty cluster. To find the data"
            next: status
        - name: Say that the data have two histories
          when: held.is_split
          debug:
            msg: "{{ saved.path }} holds the history on {{ node }}, last written {{ held.written_at }}. To go on"
            next: status
        - name: Leave the choice between them to status
          meta: end_play
          when: held.is_split
        - import_tasks: steps/find-old-nodes.yml
          vars:
            new_nodes: ["{{ node }}"]
            known_lost: []
            needs_api_servers: false
            record: "{{ backup_dir }}/{{ site.etcd_cluster }}.restored.json"
        - name: Say that the cluster has a quorum
          when: >-
            held.revision != 1 and plan.has_quorum and not (saved.may_lack_writes and node in plan.healthy_voter_nodes)
          debug:
            msg: >-
              {{ saved.path }} holds the data of {{ node }}, last written {{ held.written_at }}. The cluster has a
              quorum, so a restore from it takes restore-cluster with -e despite_quorum=true. To see whether it needs
              one
            next: status
        # A member that serves has its database copied as a file only if that was deleted. It would not start again.
        - name: Show how to restore the cluster from it
          when: >-
            held.revision != 1 and (not plan.has_quorum or saved.may_lack_writes and node in plan.healthy_voter_nodes)
          vars:
            silent: "{{ (plan.silent + api.unreachable) | unique }}"
            left: "{{ [node] + site.nodes | difference(silent + [node]) }}"
            first: "Make sure that these nodes are off, and stay off: {{ silent | join(', ') }}. Then, to"
          debug:
            msg: >-
              {{ saved.path }} holds the data of {{ node }}, last written {{ held.written_at }}.
              {{ first if silent else 'To' }} restore the cluster from it
            next:
              playbook: restore-cluster
              inputs:
                nodes: "{{ nodes or (left if left | length is odd else left[:-1]) | sort }}"
                lost: "{{ silent }}"
                snapshot: "{{ saved.path }}"
                despite_quorum: "{{ true if plan.has_quorum else omit }}"
              # The restore stops what is left of the old cluster, which may be unable to list its members.
              allow: [quorum-lost, unseen]
