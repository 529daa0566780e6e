# Keeps every boot from deleting etcd's data on nodes that have lost their role. Each node gets `installmode NOSYNC`,
# and so no image updates, and the mark as a data node, so that a FULL install asks first. A `nextinstallmode` is
# cleared, and is not put back. The nodes may be off, and the cluster needs no quorum.
#
# Other playbooks do this themselves before they take the role from a node that may hold unsaved data. That is a voter
# which a restore or `--force-new-cluster` has left out, and the survivor of such a recovery if the old majority has
# returned. It is never a learner, or a member that a quorum removes. To know of a node without the role, or of such a
# survivor, quorate needs an earlier `status` or run that has seen it serve.
#
# The run that saves the data, makes the node a member again or reinstalls it puts the earlier settings back, and so
# does `end=true`. The guard first looks at the node. It must answer, and all data of etcd in `DATA_DIR*`, which
# includes those that were moved aside, must be saved or belong to its serving member. Otherwise the protection ends
# only with `--allow only-copy`. On a node with the role, `end=true` first saves the data that were moved aside.
#
# The earlier settings are kept in the record of the cluster. Without it, `end=true` fails, and prints the line for
# cmsh.
#
#   quorate run protect-data -e nodes=node002,node003
- name: Protect the data of old members
  hosts: headnode
  expect_hosts: 1
  params:
    nodes: { type: nodes, minItems: 1, description: The nodes of the old members }
    end: { type: boolean, default: false, description: "End the protection, and put the earlier settings back" }
  common_params: [etcd_cluster, backup_dir]
  tasks:
    - name: Protect the data on {{ nodes | join(', ') }} (NOSYNC, so no image updates)
      etcd_data_protection: { nodes: "{{ nodes }}" }
      when: not end

    - when: end
      vars: { members: "{{ groups.etcd | default([]) }}" }
      block:
        - name: Save the old data that lie beside a member
          etcd_save_data:
            hosts: "{{ nodes | intersect(members) }}"
            only_aside: true
            directory: "{{ backup_dir }}/replaced"
            required: "{{ 'only-copy' not in allowed_risks }}"
        - name: End the protection of {{ nodes | join(', ') }}
          etcd_data_protection:
            nodes: "{{ nodes }}"
            state: absent
            members: "{{ members }}"
            require_record: true
            backup_dir: "{{ backup_dir }}"
          allow: [only-copy]
