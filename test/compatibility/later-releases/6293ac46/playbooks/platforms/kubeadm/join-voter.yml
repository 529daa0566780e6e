# Starts the added voter on `node` while there is no quorum, so etcd cannot be asked for its members.
- import_tasks: start-members.yml
  vars: { nodes: ["{{ node }}"], members: "{{ plan.initial_cluster }}" }
