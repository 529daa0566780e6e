# Makes BCM start the members on `nodes` with their existing data, in one commit. BCM also restarts all running members,
# which needs --allow voters-down. After a restore, `refill` describes how the nodes were assigned to the overlay
# before.
- when: refill is not defined
  block:
    - name: Find the API servers that BCM restarts
      api_server_status: { hosts: "{{ site.api_hosts }}", other_urls: "{{ site.taken_urls }}", readiness: false }
      register: api_before
    - name: Announce the restart of the API servers
      debug:
        msg: "BCM also restarts the API server of Kubernetes on {{ api_before.units | join(', ') }}"
        in_plan: true
        at_step: true
      when: api_before.units != []

# Section 7.2 of the vendor's article.
- name: Put {{ nodes[0] if nodes | length == 1 else 'the nodes' }} into the overlay
  cmsh_overlay:
    overlays:
      - name: "{{ site.overlay }}"
        nodes_present: "{{ refill.nodes_present | default(nodes) }}"
        categories: "{{ refill.categories | default(omit) }}"
        all_head_nodes: "{{ refill.all_head_nodes | default(omit) }}"
    started: "{{ nodes }}"
  allow: [voters-down]

# The role now keeps their data directories, but not what was moved aside.
- name: End the protection of {{ nodes | join(', ') }}
  etcd_data_protection:
    nodes: "{{ nodes }}"
    state: absent
    started: true
    backup_dir: "{{ backup_dir | default('') }}"
    snapshot: "{{ restored_from | default('') }}"
