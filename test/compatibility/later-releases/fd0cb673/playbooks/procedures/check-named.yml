# Taking the node `leaving` out of an overlay stops its etcd only if the overlay names the node itself, not its category.
- name: "5.1 Does {{ site.overlay }} name {{ leaving }}?"
  assert:
    that: leaving not in site.bound_nodes
    fail_msg: >-
      {{ leaving }} runs etcd because of its category, or as a head node, so it cannot be taken out of {{ site.overlay }} alone. Name the
      nodes there instead, which restarts nothing: cmsh -c "configurationoverlay; use {{ site.overlay }}; append nodes
      {{ site.bound_nodes | join(',') }}; set categories; set allheadnodes no; commit"
