# Keeps every boot from deleting etcd's data on nodes that have lost their role. Each node gets `installmode NOSYNC`,
# and so no image updates, and the mark as a data node, so that a FULL install asks first. A `nextinstallmode` is
# cleared, and is not put back. The nodes may be off, and the cluster needs no quorum.
#
# Other playbooks do this themselves before they take the role from a node that may hold unsaved data. That is a voter
# which a restore or `--force-new-cluster` has left out, and the survivor of such a recovery if the old majority has
# returned. It is never a learner, or a member that a quorum removes. To know of a node without the role, or of such a
# survivor, quorate needs an earlier `status` or run that has seen it serve.
#
# The run that saves the data, makes the node a member again or reinstalls it puts the earlier settings back. They are
# kept in the record of the cluster. `end=true` only puts them back, and needs `--allow only-copy` as long as the node
# may hold unsaved data.
#
#   quorate run protect-data -e nodes=node002,node003
- name: Protect the data of old members
  hosts: headnode
  expect_hosts: 1
  params:
    nodes: { type: nodes, minItems: 1, description: The nodes of the old members }
    end: { type: boolean, default: false, description: "End the protection, and put the earlier settings back" }
  common_params: [etcd_cluster]
  tasks:
    - name: Protect the data on {{ nodes | join(', ') }} (NOSYNC, so no image updates)
      etcd_data_protection: { nodes: "{{ nodes }}" }
      when: not end

    - when: end
      block:
        - name: Look for unsaved data
          etcd_unsaved_data: { nodes: "{{ nodes }}", answering: true }
          register: unsaved
        - name: Check that no data need the protection
          assert:
            that: unsaved.nodes == [] or 'only-copy' in allowed_risks
            fail_msg: >-
              {{ unsaved.summary }}, which the next boot would delete. To give them up, add --allow only-copy
            purpose: To have them saved when the node is on
            again_with: ""
            next: status
        - name: Say which data are given up
          debug: { msg: "{{ unsaved.summary }}, which the next boot deletes", in_plan: true }
          when: unsaved.nodes != []
        - name: End the protection of {{ nodes | join(', ') }}
          etcd_data_protection: { nodes: "{{ nodes }}", state: absent, members: "{{ groups.etcd | default([]) }}" }
