- name: Take all nodes out of the overlays
  cmsh_overlay:
    overlays:
      - { name: "{{ site.overlay }}", nodes: [], categories: [], all_head_nodes: false }
      - { name: "{{ site.learners_overlay }}", nodes_absent: "{{ site.joining_nodes }}" }
  allow: [voters-down, unseen, quorum-lost, no-quorum, alarm, wrong-cluster]
