# A node can be a member of only one etcd cluster. `wanted` are the nodes that will be members of this one.
- name: "6.1 Is {{ wanted | join(', ') }} free of other etcd clusters?"
  assert:
    that: wanted | intersect(site.taken_nodes) | length == 0
    fail_msg: >-
      {{ wanted | intersect(site.taken_nodes) | join(', ') }}: already in another etcd cluster than {{ etcd_cluster }}. Nodes without etcd:
      {{ site.free_nodes | join(', ') | default('none', true) }}
