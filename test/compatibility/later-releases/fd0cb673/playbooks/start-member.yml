# Starts etcd on the nodes of members, for example after it was stopped by hand, or after BCM gave up after ten attempts. Restarts it if it
# runs but does not answer. Unmasks its unit if necessary. Starting a dead member is never refused. Without quorum, name all stopped members,
# because they wait for each other; nodes that are missing from their configuration overlay are then put back into it.
#
#   quorate run start-member -e node=node002
- name: Start members of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node on which to start etcd, or several
      type: nodes
      minItems: 1
    etcd_cluster:
      description: The name of the etcd cluster in BCM, which is also the name of its environment module
      type: string
      default: kube-default
    overlay:
      description: The configuration overlay whose nodes run etcd; read from BCM by default
      type: string
      default: ""
    stable_for:
      description: Seconds that the members must stay healthy
      type: number
      minimum: 0
      default: 6
    start_timeout:
      description: Timeout in seconds for a member to be healthy
      type: number
      minimum: 1
      default: 120
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    given: "{{ '' if etcd_cluster == 'kube-default' else ' -e etcd_cluster=' ~ etcd_cluster }}"
    member_nodes: "{{ before.member_names + before.members | map(attribute='node') | list }}"
    # The group is empty if no overlay names a node.
    hosts_of_etcd: "{{ groups.etcd | default(node, true) }}"
  tasks:
    - name: "Look at the members"
      etcd_status:
        environment_module: "{{ environment_module }}"
        without_quorum: tell
        via: "{{ hosts_of_etcd }}"
      register: before

    # Without quorum, the member list may be unavailable.
    - name: "Is {{ node | join(', ') }} a member?"
      assert:
        that: before.quorum_status.spare_voters < 0 or node is subset(member_nodes)
        fail_msg: >-
          {{ node | difference(member_nodes) | join(', ') }} is not a member. To add it: quorate run add-member -e
          node={{ node | difference(member_nodes) | first | default('') }}{{ given }}

    # With quorum, add-member does this, one node after the other.
    - name: "Put the nodes back into their overlay"
      when: before.quorum_status.spare_voters < 0 and node is not subset(groups.etcd | default([]))
      block:
        - name: "5.1 Read how BCM runs etcd"
          include_tasks: procedures/site.yml

        - name: "6.5 Put {{ node | join(', ') }} into {{ site.overlay }}"
          cmsh_overlay:
            overlays:
              - name: "{{ site.overlay }}"
                nodes_present: "{{ node }}"

    # Unmasking can expose a unit that is not BCM's, and that would start a new, separate cluster.
    - name: "Will etcd find its data on {{ item }}?"
      etcd_unit_check:
        cluster_id: "{{ before.cluster_id }}"
      delegate_to: "{{ item }}"
      loop: "{{ node }}"

    - name: "Start etcd"
      systemd_service:
        name: etcd
        state: started
        masked: false
        no_block: true
        environment_module: "{{ environment_module }}"
      delegate_to: "{{ item }}"
      loop: "{{ node }}"
      register: started

    - name: "Restart etcd if it runs but does not answer"
      systemd_service:
        name: etcd
        state: restarted
        no_block: true
        environment_module: "{{ environment_module }}"
      delegate_to: "{{ item.item }}"
      loop: "{{ started.results }}"
      loop_control: { label: "{{ item.item }}" }
      when: >-
        item is not changed and item.status.ActiveState == 'active' and
        item.item in before.members | selectattr('health', 'equalto', 'unhealthy') | map(attribute='node')

    - name: "Wait until {{ item }} is healthy"
      wait_for_member:
        name: "{{ item }}"
        stable_for: "{{ stable_for }}"
        timeout: "{{ start_timeout }}"
        environment_module: "{{ environment_module }}"
        via: "{{ hosts_of_etcd }}"
      loop: "{{ node }}"
      register: waited

    # A member that founds a cluster of its own is healthy too, and can keep the ID of the old one.
    - name: "Which members does {{ item }} know?"
      etcd_status:
        environment_module: "{{ environment_module }}"
        via: ["{{ item }}"]
      loop: "{{ node }}"
      when: not check_mode and waited.results[0].healthy and before.members | length > 0 and 'new-cluster' not in allowed_risks
      register: after

    - name: "Is {{ item.item }} in the cluster that the run began with?"
      assert:
        that: item.cluster_id == before.cluster_id and before.peer_urls is subset(item.peer_urls)
        fail_msg: >-
          etcd on {{ item.item }} runs, but in a cluster of {{ item.member_names | sort | join(', ') }}, not with
          {{ before.member_names | sort | join(', ') }}: quorate status
      loop: "{{ after.results | reject('skipped') | list }}"
      loop_control: { label: "{{ item.item }}" }

    - name: "Report other members that must be started"
      debug:
        msg: >-
          etcd waits for a quorum, because it is stopped on {{ waited.results[0].stopped | join(', ') }}. Next: quorate status
      when: not waited.results[0].healthy
