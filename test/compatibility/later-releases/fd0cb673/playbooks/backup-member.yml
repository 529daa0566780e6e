# Section 7.1: stop a member and copy its data to shared storage. etcd stays stopped and the node stays a member, so that you can work on the
# node; restore-member then puts the data back. To back up a cluster without stopping a member, take a snapshot: quorate run snapshot.
#
#   quorate run backup-member -e node=node003
- name: Stop a member and back it up with rsync
  hosts: headnode
  expect_hosts: 1
  lowers_fault_tolerance: true
  params:
    node:
      description: The node whose member to stop and copy
      type: node
    overlay:
      description: The configuration overlay whose nodes run etcd; read from BCM by default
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
      description: How many of the newest snapshots of each member to keep; 0 keeps all
      type: integer
      minimum: 0
      default: 0
    copies_dir:
      description: The directory for copies of members, with one directory per node, on shared storage that all nodes mount
      type: string
      default: /cm/shared/etcd-backups
    stable_for:
      description: Seconds that etcd must stay healthy before and after a change; at least 6 before a member is added
      type: number
      minimum: 0
      default: 6
    stop_timeout:
      description: Timeout in seconds for BCM to stop a member
      type: number
      default: 120
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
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

    - name: "5.1 Look at the overlay"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
      register: overlay_state

    - name: "7.1 Is {{ node }} a voter?"
      assert:
        that: node in before.voter_names
        fail_msg: "{{ node }} is not a voter, so there is nothing to back up; voters are {{ before.voter_names | sort | join(', ') }}"

    - name: "7.1 Back up {{ node }}"
      import_tasks: procedures/backup-member.yml

    - name: "7.2 How to restore {{ node }}"
      debug:
        msg: >-
          etcd stays stopped on {{ node }}, so the cluster tolerates one failure fewer. When your work on the node is done:
          quorate run restore-member -e node={{ node }}{{ restore_inputs }}{{ site.inputs }} --allow voters-down
      vars:
        restore_inputs: "{{ '' if copies_dir == '/cm/shared/etcd-backups' else ' -e copies_dir=' ~ copies_dir }}"
