# Has BCM start the members on `nodes` with the data that they have, in one commit. It restarts all members that run meanwhile, which needs
# --allow voters-down. After a restore, `refill` says how the overlay had its nodes before.
- name: Put {{ nodes[0] if nodes | length == 1 else 'the nodes' }} into the overlay
  cmsh_overlay:
    overlays:
      - name: "{{ site.overlay }}"
        nodes_present: "{{ refill.nodes_present | default(nodes) }}"
        categories: "{{ refill.categories | default(omit) }}"
        all_head_nodes: "{{ refill.all_head_nodes | default(omit) }}"
  allow: [voters-down]
