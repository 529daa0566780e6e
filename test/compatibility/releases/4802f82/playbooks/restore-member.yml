# Section 7.2: put the data and the certificates of a member back from the copy that backup-member made, and start it. A copy
# that the member may have outrun is refused, because it would take back writes that were acknowledged; the way is then to
# add the member anew: quorate run replace-failed-member.
#
# BCM restarts all other voters at the same moment when the node comes back into the overlay (section 6.3), while this member is
# still down: for that time nothing can be written, and a voter that does not come back costs the quorum. So this must be allowed:
#
#   quorate run restore-member -e node=node003 --allow voters-down
- name: Restore a member with rsync
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node whose member is put back and started
      type: string
      pattern: "^[A-Za-z0-9_.-]+$"
    overlay:
      description: The configuration overlay whose nodes run etcd
      type: string
      default: kube-default-etcd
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
    copies_dir:
      description: Where the copies of members are, a directory a node; on shared storage that the nodes have mounted
      type: string
      default: /cm/shared/etcd-backups
    stable_for:
      description: For how many seconds etcd must be connected before it is changed; etcd itself looks back 5 s
      type: number
      minimum: 6
      default: 6
    start_timeout:
      description: Seconds that BCM may take to issue certificates and start a member
      type: number
      default: 300
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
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

    - name: "5.1 Look at the overlay"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
      register: standing

    - name: "7.2 {{ node }} is still a member"
      assert:
        that: node in before.voter_names
        fail_msg: "{{ node }} is no voter any more; add it anew: quorate run add-member -e node={{ node }}"

    - name: "7.2 {{ node }} has not been started yet"
      import_tasks: procedures/restore-member.yml
      when: node not in standing.overlays[0].nodes
      vars:
        on_stale: fail

    - name: "7.2 etcd runs on {{ node }}"
      systemd_check:
        unit: etcd
        state: active
        stable_for: "{{ stable_for }}"
        timeout: "{{ start_timeout }}"
      delegate_to: "{{ node }}"

    # Nothing else finds a write that was lost: members can differ with equal terms and indexes.
    - name: "7.2 Every voter is healthy, and all hold the same data"
      etcd_health:
        environment_module: "{{ environment_module }}"
        voters: "{{ before.voters }}"
        timeout: "{{ start_timeout }}"
        equal_hashes: true
        stable_for: "{{ stable_for }}"
      register: after

    - name: "7.2 {{ node }} is the member that it was"
      assert:
        that: >-
          after.members | selectattr('name', 'equalto', node) | map(attribute='id') | list ==
          before.members | selectattr('name', 'equalto', node) | map(attribute='id') | list
        fail_msg: >-
          {{ node }} is another member than before: it was {{ before.members | selectattr('name', 'equalto', node) | map(attribute='id') | join(', ') }}
          and is {{ after.members | selectattr('name', 'equalto', node) | map(attribute='id') | join(', ') | default('none', true) }}: quorate status
