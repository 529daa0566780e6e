# Starts etcd on the nodes of members, for example after it was stopped by hand. Restarts it if it runs but does not answer, and unmasks its
# unit if necessary. Starting a dead member is never refused. Without quorum, name all stopped members, because they wait for each other;
# nodes that are missing from their configuration overlay are then put back into it. Fails if the cluster still has no quorum.
#
#   quorate run start-member -e node=node002
- name: Start members of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node: { type: nodes, minItems: 1, description: "The node on which to start etcd, or several" }
    start_timeout: { type: number, minimum: 1, default: 120, description: Timeout in seconds for a member to be healthy }
  common_params: [etcd_cluster, overlay, stable_for]
  tasks:
    - name: Check the cluster
      etcd_preconditions: { of: start-member, nodes: "{{ node }}" }
      register: plan

    - name: Start {{ node | join(', ') }}
      block:
        # If the cluster has quorum, add-member handles such nodes instead, one at a time.
        - when: not plan.has_quorum and node is not subset(groups.etcd | default([]))
          block:
            - include_tasks: steps/read-site.yml
            - include_tasks: platforms/{{ site.steps }}/start-members.yml
              vars: { nodes: "{{ node }}" }
        # Unmasking can expose a unit that would start a new, separate cluster.
        - name: Check that etcd will find its data on {{ item }}
          etcd_unit_check: { cluster_id: "{{ plan.cluster_id }}" }
          delegate_to: "{{ item }}"
          loop: "{{ node }}"
          register: units
        - include_tasks: platforms/{{ plan.steps }}/start-etcd.yml
          vars:
            nodes: "{{ node }}"
            repairs: true
            # Unhealthy members count as hanging, unless the platform has only just started them.
            hanging: "{{ plan.unhealthy_nodes if plan.has_quorum or node is subset(groups.etcd | default([])) else [] }}"

    - name: Verify
      block:
        - name: Wait until {{ item }} is healthy
          wait_for_member:
            name: "{{ item }}"
            stable_for: "{{ stable_for }}"
            timeout: "{{ start_timeout }}"
            data_dir: "{{ units.results[node.index(item)].data_dir | default(omit, true) }}"
            via: "{{ groups.etcd | default([]) | union(node) }}"
          loop: "{{ node }}"
          register: waited
          # A member that founds a new cluster needs no others, but has a quorum only once it has elected itself.
          until: check_mode or waited.healthy or 'new-cluster' not in allowed_risks
          retries: 10
          delay: 1
        - name: Check that there is a quorum
          assert:
            that: waited.results[0].healthy
            fail_msg: >-
              etcd runs on {{ node | join(', ') }}, but waits for a quorum, because it is stopped on {{ waited.results[0].stopped | join(', ') }}.
              To start it there
            next: { playbook: start-member, inputs: { node: "{{ waited.results[0].stopped }}" } }
          when: not check_mode
        # A member that founds a cluster of its own is healthy too, and can keep the ID of the old one.
        - name: Check that {{ item }} is in the same cluster as before
          etcd_status: { via: ["{{ item }}"] }
          loop: "{{ node }}"
          when: not check_mode and plan.members != [] and 'new-cluster' not in allowed_risks
          register: after
        - name: Check that {{ item.item }} knows the other members
          assert:
            that: item.cluster_id == plan.cluster_id and plan.peer_urls is subset(item.peer_urls)
            fail_msg: >-
              etcd on {{ item.item }} runs, but in a cluster of {{ item.member_names | sort | join(', ') }}, not with
              {{ plan.member_names | sort | join(', ') }}
            next: status
          loop: "{{ after.results | reject('skipped') | list }}"
          loop_control: { label: "{{ item.item }}" }
        - name: Check that the members are healthy
          etcd_postconditions: { healthy: "{{ node }}", via: "{{ groups.etcd | default([]) | union(node) }}" }
          when: not check_mode
