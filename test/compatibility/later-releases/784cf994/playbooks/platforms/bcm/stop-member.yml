# Section 5.1 of the vendor's article. Otherwise BCM would start etcd again, and with an empty disk it would exit with
# "has already been bootstrapped".
- name: Take {{ node }} out of the overlays
  cmsh_overlay:
    overlays:
      - { name: "{{ site.overlay }}", nodes_absent: ["{{ node }}"] }
      - { name: "{{ site.learners_overlay }}", nodes_absent: ["{{ node }}"] }
