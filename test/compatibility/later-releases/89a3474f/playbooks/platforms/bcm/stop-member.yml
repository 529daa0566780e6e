- name: Take {{ node }} out of the overlays
  cmsh_overlay:
    overlays:
      - { name: "{{ site.overlay }}", nodes_absent: ["{{ node }}"] }
      - { name: "{{ site.learners_overlay }}", nodes_absent: ["{{ node }}"] }
