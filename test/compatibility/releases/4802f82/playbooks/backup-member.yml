# Section 7.1: stop a member and copy its data and certificates to shared storage. etcd stays stopped on the node and the member
# stays a member, so that the node can be changed meanwhile; restore-member puts it all back. To back up a cluster that is to
# stay up, take a snapshot instead: quorate run snapshot.
#
#   quorate run backup-member -e node=node003
- name: Back up a member with rsync, which stops it
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node whose member is stopped and copied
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
    stop_timeout:
      description: Seconds that BCM may take to stop a member
      type: number
      default: 120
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

    - name: "7.1 {{ node }} is a voter"
      assert:
        that: node in before.voter_names
        fail_msg: "{{ node }} is no voter of {{ before.voter_names | join(', ') }}, so it has nothing to back up"

    - name: "7.1 Back {{ node }} up"
      import_tasks: procedures/backup-member.yml
