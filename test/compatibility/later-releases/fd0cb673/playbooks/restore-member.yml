# Section 7.2: put the data of a member back from the copy that backup-member made, and start the member. A stale copy is refused, because it
# would undo acknowledged writes. In that case add the member again: quorate run replace-failed-member.
#
# BCM restarts all other voters at once when the node comes back into the overlay (section 6.3), while this member is still down. Nothing can
# be written during that time, and a voter that does not come back costs the quorum. Therefore it needs --allow voters-down:
#
#   quorate run restore-member -e node=node003 --allow voters-down
- name: Restore a member with rsync
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node whose member to restore and start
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
    start_timeout:
      description: Timeout in seconds for BCM to issue certificates and start a member
      type: number
      default: 300
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    copies: "{{ copies_dir }}/{{ node }}"
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "1. Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "5.1 Look at the overlay"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
      register: overlay_state

    - name: "7.2 Is {{ node }} still a member?"
      assert:
        that: node in before.voter_names
        fail_msg: "{{ node }} is no longer a voter. Add it again: quorate run add-member -e node={{ node }}{{ site.inputs }}"

    - name: "7.2 Restore {{ node }}"
      import_tasks: procedures/restore-member.yml
      when: node not in overlay_state.overlays[0].nodes
      vars:
        on_stale: fail

    - name: "7.2 Report that {{ node }} keeps its data"
      debug:
        msg: "BCM already runs etcd on {{ node }}, so the copy is not put back; the member is only verified"
      when: node in overlay_state.overlays[0].nodes

    - name: "7.2 Does etcd run on {{ node }}?"
      systemd_check:
        unit: etcd
        state: active
        stable_for: "{{ stable_for }}"
        timeout: "{{ start_timeout }}"
      delegate_to: "{{ node }}"

    # Only comparing the data reveals a lost write: members can differ although their terms and indexes are equal.
    - name: "7.2 Is every voter healthy, with the same data?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        known_alarms: "{{ before.alarms }}"
        voters: "{{ before.voters }}"
        timeout: "{{ start_timeout }}"
        equal_hashes: true
        stable_for: "{{ stable_for }}"
      register: after

    - name: "7.2 Does {{ node }} have the same member ID as before?"
      assert:
        that: >-
          after.members | selectattr('name', 'equalto', node) | map(attribute='id') | list ==
          before.members | selectattr('name', 'equalto', node) | map(attribute='id') | list
        fail_msg: >-
          the member ID of {{ node }} has changed: it was
          {{ before.members | selectattr('name', 'equalto', node) | map(attribute='id') | join(', ') }}
          and is {{ after.members | selectattr('name', 'equalto', node) | map(attribute='id') | join(', ') | default('none', true) }}: quorate status

    - name: "Alarms"
      import_tasks: procedures/tell-alarms.yml
      vars:
        seen: "{{ before }}"
