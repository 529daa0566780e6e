# Hands leadership to another voter, before its node is worked on. Say who is to lead, or who is not to.
#
#   quorate run move-leader -e away_from=node001
- name: Move the leadership of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    to:
      description: The node that is to lead; where it is left out, any healthy voter but away_from
      type: string
      default: null
    away_from:
      description: The node that is not to lead
      type: string
      default: null
    etcd_cluster:
      description: BCM's name of the etcd cluster, which is also the name of its environment module
      type: string
      default: kube-default
    settle_timeout:
      description: Seconds that the members may take to be healthy again after a change
      type: number
      minimum: 1
      default: 60
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
  tasks:
    - name: "Who is to lead is said"
      assert:
        that: to is not none or away_from is not none
        fail_msg: "say -e to=NODE, or -e away_from=NODE"

    - name: "1. Look at the cluster"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "2. There is a quorum"
      assert:
        that: before.standing.margin >= 0
        fail_msg: "there is no quorum, so nobody can lead: quorate status"

    - name: "Move leadership"
      etcd_move_leader:
        environment_module: "{{ environment_module }}"
        to: "{{ to | default(omit, true) }}"
        away_from: "{{ away_from | default(omit, true) }}"
      register: moved

    - name: "7.2 Every voter follows"
      etcd_health:
        environment_module: "{{ environment_module }}"
        stable_for: 1
        timeout: "{{ settle_timeout }}"
      when: before.standing.healthy == before.standing.voters

    - name: "Who leads now"
      debug:
        msg: "{{ moved.leader }} leads"
