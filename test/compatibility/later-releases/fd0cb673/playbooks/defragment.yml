# Frees space in the databases of an etcd cluster: takes a snapshot, compacts the history of the keys, defragments one member after the other,
# the leader last, and clears the NOSPACE alarm, during which etcd accepts no writes. Changes nothing when little space would be gained.
#
#   quorate run defragment
- name: Free space in the databases of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    etcd_cluster:
      description: The name of the etcd cluster in BCM, which is also the name of its environment module
      type: string
      default: kube-default
    backup_dir:
      description: The directory for snapshots, on storage that is not tied to a node
      type: string
      default: /cm/shared/backup/etcd
    keep:
      description: How many of the newest snapshots of each member to keep; 0 keeps all
      type: integer
      minimum: 0
      default: 0
    full_at:
      description: The percentage of its quota from which a database counts as too full
      type: integer
      minimum: 1
      maximum: 100
      default: 80
    stable_for:
      description: Seconds that each member must be healthy before the next is defragmented
      type: number
      minimum: 0
      default: 6
    settle_timeout:
      description: Timeout in seconds for a member to be healthy again
      type: number
      minimum: 1
      default: 60
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    given: "{{ '' if etcd_cluster == 'kube-default' else ' -e etcd_cluster=' ~ etcd_cluster }}"
    compacts: "{{ before.nospace or before.fragmented or before.percent >= full_at }}"
    more_room: "delete data that are not needed, or raise the quota: quorate run raise-quota{{ given }}"
  tasks:
    - name: "How full are the databases?"
      etcd_space:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "Space before"
      debug:
        msg: "{{ before.summary }}{{ '; etcd accepts no writes (NOSPACE)' if before.nospace else '' }}"

    # The compaction cannot be undone; the snapshot still has the history.
    - name: "Take a snapshot before the change"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"
        keep: "{{ keep }}"
      when: compacts

    - name: "Compact the history of the keys"
      etcd_compact:
        environment_module: "{{ environment_module }}"
        history: "{{ 0 if before.nospace else 10 }}"
      when: compacts
      register: compacted

    - name: "Defragment the members, the leader last"
      include_tasks: procedures/defragment-member.yml
      loop: "{{ before.members | map(attribute='name') | list }}"
      loop_control: { loop_var: member }
      when: before.nospace or before.fragmented or compacted is changed

    - name: "Is there nothing to free?"
      debug:
        msg: "a defragmentation would free less than a tenth of any database, so there is nothing to do"
      when: not (before.nospace or before.fragmented or compacted is changed)

    - name: "How full are the databases now?"
      etcd_space:
        environment_module: "{{ environment_module }}"
      register: after

    - name: "Clear the NOSPACE alarm"
      etcd_disarm:
        environment_module: "{{ environment_module }}"
      when: check_mode or after.percent < 100

    - name: "Space after"
      debug:
        msg: "{{ after.summary }}; before: {{ before.summary }}"
      when: after.summary != before.summary

    - name: "Does etcd accept writes?"
      assert:
        that: check_mode or after.percent < 100
        fail_msg: "the data itself reaches the quota: {{ more_room }}"

    - name: "Warn if the quota is too small for the data"
      debug:
        msg: "the data itself takes {{ after.percent }} % of the quota: {{ more_room }}"
      when: after.percent >= full_at
