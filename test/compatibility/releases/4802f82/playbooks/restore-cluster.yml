# Beyond the article: begin an etcd cluster anew from a snapshot, after a majority of its voters is lost for good. What was written
# after the snapshot is not in the new cluster. First bring back what can be brought back: quorate status.
#
# Every member of `nodes` is made from the same file, with a token that no cluster had before: etcd makes its IDs of URLs and token, so
# that whoever still has data of the old cluster can not join the new one. BCM goes on starting etcd with the token that it knows; etcd
# keeps to what is in its data directory. The old members are fenced: no overlay names them any more, etcd is seen to be stopped on all
# that answer, and old data are moved aside, never deleted. Members that do not answer must be named in `lost`: if they were only cut
# off, they could still have a quorum and go on serving.
#
# The API server of Kubernetes is stopped meanwhile, because it remembers revisions that the new cluster does not have.
#
# Interrupted, run it again: while there is no quorum it begins anew, with another token. Once the cluster restored from this very
# snapshot has a quorum, it only looks whether all is well. With any other quorum it refuses, unless `despite_quorum` says so.
#
# Stopping what is left of the old cluster must be allowed; the course says by which name:
#
#   quorate run restore-cluster -e nodes=node001,node002,node003 -e snapshot=/cm/shared/backup/etcd/etcd-node001-20260401083000
- name: Restore an etcd cluster from a snapshot
  hosts: headnode
  expect_hosts: 1
  params:
    nodes:
      description: The nodes that are to be the members at the end; an odd number
      type: array
      minItems: 1
      items: { type: string, pattern: "^[A-Za-z0-9_.-]+$" }
    snapshot:
      description: The snapshot, on storage that all nodes have mounted; without it the newest ones are named
      type: string
      pattern: "^(/[^\\n]*)?$"
      default: ""
    lost:
      description: Nodes of old members that do not answer and are known not to run, or not to come back
      type: array
      items: { type: string, pattern: "^[A-Za-z0-9_.-]+$" }
      default: []
    despite_quorum:
      description: Go back to the snapshot though the cluster has a quorum, such as after data were destroyed by mistake
      type: boolean
      default: false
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
      description: For how many seconds every voter must be healthy at the end
      type: number
      minimum: 0
      default: 6
    start_timeout:
      description: Seconds that BCM may take to issue certificates and start the members
      type: number
      default: 300
    stop_timeout:
      description: Seconds that BCM may take to stop the old members
      type: number
      default: 120
    api_unit:
      description: The systemd unit of the Kubernetes API server on this head node; stopped meanwhile where there is one
      type: string
      pattern: "^[A-Za-z0-9@:._-]+$"
      default: kube-apiserver
    api_url:
      description: Where it is asked whether it is ready
      type: string
      default: https://127.0.0.1:6443
    api_ca:
      description: The authority of its certificate
      type: string
      default: /cm/local/apps/kubernetes/var/etc/kubeca-default.pem
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    record: "{{ backup_dir }}/{{ etcd_cluster }}.restored.json"
  tasks:
    - name: "2. The number of members is odd"
      assert:
        that:
          - nodes | length is odd
          - nodes | unique | length == nodes | length
        fail_msg: >-
          {{ nodes | length }} members tolerate no more failures than {{ nodes | length - 1 }}; name an odd number of nodes,
          each once

    - name: "BCM knows every node"
      assert:
        that: nodes is subset(groups.all)
        fail_msg: "{{ nodes | difference(groups.all) | join(', ') }}: no such host; quorate inventory lists those there are"

    - name: "4. The snapshot is whole"
      etcd_snapshot_check:
        path: "{{ snapshot }}"
        directory: "{{ backup_dir }}"
        environment_module: "{{ environment_module }}"
      delegate_to: "{{ nodes[0] }}"
      register: file

    - name: "5.1 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: standing

    - name: "4. Look for an earlier restore"
      read_file:
        path: "{{ record }}"
      register: earlier

    # An interrupted run has emptied the overlays already, and noted who was in them.
    - name: "2. Look at the nodes"
      cmsh_device:
        node: "{{ one }}"
      loop: >-
        {{ (nodes + standing.overlays[0].nodes + standing.overlays[1].nodes + lost
        + (earlier.text | default('{}', true) | from_json).fenced | default([])) | unique | intersect(groups.all) }}
      loop_control: { loop_var: one }
      register: looked

    - name: "2. Note those that do not answer"
      set_fact:
        silent: "{{ looked.results | selectattr('boot_id', 'equalto', '') | map(attribute='node') | list }}"

    - name: "2. Every node that is to be a member answers"
      assert:
        that: nodes | intersect(silent) | length == 0
        fail_msg: >-
          {{ nodes | intersect(silent) | join(', ') }} must answer to be restored; name other nodes, or switch it on

    - name: "1. Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
        without_quorum: tell
        via: "{{ looked.results | map(attribute='node') | difference(silent) }}"
      register: before

    - name: "2. Is it the cluster that was restored from this snapshot?"
      set_fact:
        restored: >-
          {{ before.standing.margin >= 0
          and noted.cluster_id | default('') == before.cluster_id and noted.sha256 | default('') == file.sha256 }}
      vars:
        noted: "{{ earlier.text | default('{}', true) | from_json }}"

    - name: "2. There is no quorum"
      assert:
        that: before.standing.margin < 0 or restored or despite_quorum
        fail_msg: >-
          {{ before.standing.healthy }} of {{ before.standing.voters }} voters are healthy, so there is a quorum, and the snapshot is
          older than what it holds. To see what is wrong: quorate status. To go back to the snapshot all the same: -e despite_quorum=true

    - name: "Begin the cluster anew"
      include_tasks: procedures/restore-cluster.yml
      when: not restored
      vars:
        old: "{{ (looked.results | map(attribute='node') | list + before.member_names) | unique | intersect(groups.all) }}"

    # None of this can be foreseen while the old cluster is the one that is seen.
    - name: "Confirm the new cluster"
      when: restored or not check_mode
      block:
        - name: "7.2 Every member is a healthy voter, and all hold the same data"
          etcd_health:
            environment_module: "{{ environment_module }}"
            via: "{{ nodes }}"
            learners: 0
            equal_hashes: true
            stable_for: "{{ stable_for }}"
            timeout: "{{ start_timeout }}"
          register: seen

        - name: "4. Read what was restored"
          read_file:
            path: "{{ record }}"
          register: written

        - name: "It is the new cluster, and has the members that were asked for"
          assert:
            that:
              - seen.cluster_id == (written.text | from_json).cluster_id
              - seen.voter_names | sort == nodes | sort
            fail_msg: >-
              the cluster {{ seen.cluster_id }} of {{ seen.voter_names | sort | join(', ') }} is not the one restored on
              {{ nodes | sort | join(', ') }}; what its members are now: quorate status

        - name: "5.1 Look at the overlays again"
          cmsh_overlay:
            overlays:
              - name: "{{ overlay }}"
              - name: "{{ learners_overlay }}"
          register: final

        - name: "6.5 The members stand in {{ overlay }}, and nobody else does"
          assert:
            that:
              - final.overlays[0].nodes | sort == nodes | sort
              - final.overlays[1].nodes | length == 0

        # They must never run with their old data again. One that was silent is seen to when this is run once more.
        - name: "5.2 Look at the nodes that were members"
          cmsh_device:
            node: "{{ one }}"
          loop: "{{ (written.text | from_json).fenced }}"
          loop_control: { loop_var: one }
          register: fenced

        - name: "5.2 Their data is moved aside"
          directory:
            path: "{{ spool }}"
            state: empty
            mode: "0700"
            unless_active: etcd
            environment_module: "{{ environment_module }}"
            via: "{{ nodes }}"
          delegate_to: "{{ one }}"
          loop: "{{ fenced.results | rejectattr('boot_id', 'equalto', '') | map(attribute='node') | list }}"
          loop_control: { loop_var: one }

        - name: "6.3 Read the unit of the API server"
          command:
            argv: [systemctl, show, --property=ExecStart, --, "{{ api_unit }}"]
          register: unit
          changed_when: false

        - name: "6.3 Start the API server"
          systemd_service:
            name: "{{ api_unit }}"
            state: started
          when: "'--etcd-servers' in unit.stdout"

        - name: "6.3 The API server"
          import_tasks: procedures/check-api-server.yml

        - name: "6.3 What else has to be done"
          debug:
            msg: >-
              restart the API servers of other hosts too, and whatever watches them: they remember revisions after {{ file.revision }},
              which the new cluster does not have
          when: not restored
