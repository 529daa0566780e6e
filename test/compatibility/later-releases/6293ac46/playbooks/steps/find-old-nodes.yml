# Finds the hosts that a restore onto `new_nodes` must stop. Registers `earlier`, `plan` and `api`. The hosts in
# `plan.silent` and `api.unreachable` do not answer, so the restore needs them in its input `lost`.

# An interrupted run has already stopped the old members, and recorded their nodes.
- name: Look for an earlier restore
  etcd_restore_record:
    path: "{{ record }}"
    other_hosts: "{{ [] if site.traits.has_head_node else new_nodes + site.nodes }}"
  delegate_to: "{{ inventory_hostname if site.traits.has_head_node else new_nodes[0] }}"
  register: earlier
- name: Check that the nodes can form a cluster
  etcd_preconditions:
    of: restore-cluster
    nodes: "{{ new_nodes }}"
    former_nodes: "{{ known_lost + earlier.record.fenced }}"
    site: "{{ site }}"
  register: plan
- name: Find the API servers
  api_server_status:
    hosts: "{{ (site.api_hosts + plan.answering + plan.silent) | unique if site.api_hosts else [] }}"
    other_urls: "{{ site.taken_urls }}"
    required: "{{ needs_api_servers }}"
    readiness: false
  register: api
