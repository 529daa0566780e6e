# Starts etcd on the nodes of members, for example after it was stopped by hand. Restarts it if it runs but does not
# answer, and unmasks its unit if necessary. A start is refused if it could found a new cluster or overwrite the only
# copy of the data. Without quorum, name all stopped members, because they wait for each other. Fails if the cluster
# still has no quorum.
#
# A node that is missing from its configuration overlay is put back into it, because its next boot would delete the
# member. BCM restarts the other voters for that, so it has to wait if one of them is down. A second voter that was
# added and has never joined is started with the state `existing`.
#
#   quorate run start-member -e node=node002
#
# A node that shut-down-member has switched off is switched on first. Without BCM, or if BCM cannot control its power,
# the run waits for you to do that. It also waits for a node that is still in BCM's installer, and stops if that asks
# to confirm a FULL install.
#
# If a node had to stay outside its overlay, do not reboot it until you have followed `quorate status` to the end.
- name: Start members of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node: { type: nodes, minItems: 1, description: "The node on which to start etcd, or several" }
    start_timeout:
      type: number
      minimum: 1
      default: 120
      description: Timeout in seconds for a member to be healthy
    boot_timeout: { type: number, minimum: 1, default: 900, description: Timeout in seconds for a node to be on }
  common_params: [etcd_cluster, overlay, learners_overlay, backup_dir, keep, stable_for, stall_timeout, stop_timeout]
  vars:
    outside: "{{ node | difference(groups.etcd | default([])) }}"
  tasks:
    - name: Check the cluster
      block:
        - name: Check the cluster
          etcd_preconditions: { of: start-member, nodes: "{{ node }}" }
          register: plan

    - include_tasks: steps/switch-on.yml
      loop: "{{ node | intersect(plan.shut_down + plan.booting) | difference(outside) }}"

    - include_tasks: steps/join-voter.yml
      loop: "{{ plan.to_join }}"
      loop_control: { loop_var: awaited, label: "{{ awaited.node }}" }
      vars: { node: "{{ awaited.node }}", steps: "{{ awaited.steps }}" }

    - name: Start {{ node | join(', ') }}
      when: plan.to_join == []
      block:
        - include_tasks: steps/refill-overlay.yml
          when: outside != [] and (plan.has_head_node or not plan.has_quorum)
        # Unmasking can expose a unit that would start a new, separate cluster.
        - name: Check that etcd will find its data on {{ item }}
          etcd_unit_check:
            cluster_id: "{{ plan.cluster_id }}"
            unit_required: "{{ item not in outdated | default([]) }}"
          delegate_to: "{{ item }}"
          loop: "{{ node }}"
          register: units
        - include_tasks: platforms/{{ plan.steps }}/start-etcd.yml
          vars:
            nodes: "{{ node | difference(outdated | default([]) + booted | default([])) }}"
            repairs: true
            # Unhealthy members count as hanging, unless the platform has only just started them.
            hanging: >-
              {{ plan.unhealthy_nodes if plan.has_quorum or node is subset(groups.etcd | default([])) else [] }}

    - import_tasks: steps/verify-started-members.yml

    - include_tasks: steps/give-roles-back.yml
      when: outside != [] and plan.has_quorum and plan.has_head_node
