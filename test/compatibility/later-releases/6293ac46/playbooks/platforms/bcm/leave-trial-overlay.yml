# Takes `node` out of the trial overlay, which is removed when it is empty. Registers `left`.
- name: Take {{ node }} out of the trial overlay
  cmsh_overlay:
    overlays: [{ name: "{{ site.overlay }}" }, { name: "{{ site.overlay }}-new-options", nodes_absent: ["{{ node }}"] }]
  register: left

- name: Remove the trial overlay
  cmsh_overlay:
    overlays: [{ name: "{{ site.overlay }}" }, { name: "{{ site.overlay }}-new-options", state: absent }]
  when: left.overlays[1].nodes == []
