# A restore empties the overlay, and later fills it as it was. Registers `overlays`.
- name: Read the overlay
  cmsh_overlay: { overlays: [{ name: "{{ site.overlay }}" }] }
  register: overlays
