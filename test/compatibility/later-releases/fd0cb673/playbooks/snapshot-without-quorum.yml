# Section 4 for a cluster without quorum: takes a snapshot of the data of one member, whether its etcd runs or not. They may be newer than any
# earlier snapshot. Ends with the command that restores the cluster from it.
#
#   quorate run snapshot-without-quorum -e node=node001
- name: Take a snapshot of one member without quorum
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node whose data to save
      type: node
    nodes:
      description: The nodes of the restored cluster; by default, those that run etcd now
      type: nodes
      unlisted: true
      default: []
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
    backup_dir:
      description: The directory for snapshots, on storage that is not tied to a node
      type: string
      default: /cm/shared/backup/etcd
    keep:
      description: How many of the newest snapshots of each member to keep; 0 keeps all
      type: integer
      minimum: 0
      default: 0
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "4. Look at the data of {{ node }}"
      etcd_data_check:
        data_dir: "{{ site.data_dir }}"
        environment_module: "{{ environment_module }}"
      delegate_to: "{{ node }}"
      register: held

    - name: "4. Does {{ node }} hold data?"
      assert:
        that: held.written_at != ''
        fail_msg: "{{ site.data_dir }} on {{ node }} has no etcd data: quorate status"

    - name: "4. Take a snapshot of {{ node }}"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"
        keep: "{{ keep }}"
        data_dir: "{{ site.data_dir }}"
        member: "{{ node }}"
        without_quorum: true
      register: saved

    - name: "4. How to restore the cluster from it"
      debug:
        msg: >-
          {{ saved.path }} holds the data of {{ node }}, last written {{ held.written_at }}. To restore the cluster from it: quorate run
          restore-cluster -e nodes={{ (nodes if nodes | length > 0 else site.nodes) | join(',') }} -e snapshot={{ saved.path }}{{ site.inputs }}
