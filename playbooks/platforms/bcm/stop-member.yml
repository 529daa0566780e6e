# Without the role, an ordinary boot deletes the data. After a recovery by hand, those may have writes of their own.
- name: Look for data that no quorum has removed
  etcd_unsaved_data: { nodes: ["{{ node }}"], answering: "{{ not is_silent | default(false) }}" }
  register: unsaved
- name: Protect the data on {{ unsaved.nodes | join(', ') }} (NOSYNC, so no image updates)
  etcd_data_protection: { nodes: "{{ unsaved.nodes }}" }
  when: unsaved.nodes != []

# Section 5.1 of the vendor's article. Otherwise BCM would start etcd again, and with an empty disk it would exit with
# "has already been bootstrapped".
- name: Take {{ node }} out of the overlays
  cmsh_overlay:
    overlays:
      - { name: "{{ site.overlay }}", nodes_absent: ["{{ node }}"] }
      - { name: "{{ site.learners_overlay }}", nodes_absent: ["{{ node }}"] }
      - { name: "{{ site.overlay }}-new-options", nodes_absent: ["{{ node }}"] }
    unassign_from: ["{{ node }}"]

# BCM stops only what it has started.
- name: Stop the etcd that was started by hand on {{ node }}
  systemd_service: { name: etcd, state: stopped }
  delegate_to: "{{ node }}"
  when: node in plan.running_nodes | default([]) and node not in site.nodes and not is_wiped | default(false)
