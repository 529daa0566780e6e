# Makes BCM start the members on `nodes` with their existing data, in one commit. BCM also restarts all running members, which needs --allow
# voters-down. After a restore, `refill` describes how the nodes were assigned to the overlay before.
- include_tasks: announce-api-restart.yml
  vars: { node: "{{ nodes | join(', ') }}" }
  when: refill is not defined

# Section 7.2 of the vendor's article.
- name: Put {{ nodes[0] if nodes | length == 1 else 'the nodes' }} into the overlay
  cmsh_overlay:
    overlays:
      - name: "{{ site.overlay }}"
        nodes_present: "{{ refill.nodes_present | default(nodes) }}"
        categories: "{{ refill.categories | default(omit) }}"
        all_head_nodes: "{{ refill.all_head_nodes | default(omit) }}"
  allow: [voters-down]
