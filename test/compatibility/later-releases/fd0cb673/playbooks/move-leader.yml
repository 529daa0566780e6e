# Moves leadership to another voter, for example before you work on the leader's node. Name the new leader, or the node that must not lead.
#
#   quorate run move-leader -e away_from=node001
- name: Move the leadership of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    to:
      description: The node of the new leader; by default, any healthy voter except `away_from`
      type: node
      unlisted: true
      default: null
    away_from:
      description: The node that must not lead
      type: node
      unlisted: true
      default: null
    etcd_cluster:
      description: The name of the etcd cluster in BCM, which is also the name of its environment module
      type: string
      default: kube-default
    settle_timeout:
      description: Timeout in seconds for the members to be healthy again after a change
      type: number
      minimum: 1
      default: 60
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
  tasks:
    - name: "Is `to` or `away_from` given?"
      assert:
        that: to is not none or away_from is not none
        fail_msg: "name the new leader with -e to=NODE, or the node that must not lead with -e away_from=NODE"

    - name: "1. Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "2. Is there a quorum?"
      assert:
        that: before.quorum_status.spare_voters >= 0
        fail_msg: "without quorum there is no leader: quorate status"

    - name: "Is {{ away_from }} a member, or the node of one?"
      assert:
        that: away_from in before.member_names + before.peer_urls + before.members | map(attribute='node') | list
        fail_msg: "{{ away_from }} is not a member, so leadership was not moved; members are {{ before.member_names | sort | join(', ') }}"
      when: away_from is not none

    - name: "Move leadership"
      etcd_move_leader:
        environment_module: "{{ environment_module }}"
        to: "{{ to | default(omit, true) }}"
        away_from: "{{ away_from | default(omit, true) }}"
      register: moved

    - name: "7.2 Does every voter follow the new leader?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        known_alarms: "{{ before.alarms }}"
        stable_for: 1
        timeout: "{{ settle_timeout }}"
      when: before.quorum_status.healthy == before.quorum_status.voters

    - name: "Show the new leader"
      debug:
        msg: "{{ moved.leader }} is the leader"

    - name: "Alarms"
      import_tasks: procedures/tell-alarms.yml
      vars:
        seen: "{{ before }}"
