# Starts the added voter on `node` while there is no quorum, so etcd cannot be asked for its members.
- import_tasks: prepare-node.yml

- name: Set up and start etcd on {{ node }}
  etcd_unit: { members: "{{ plan.initial_cluster }}", started: true }
  delegate_to: "{{ node }}"
