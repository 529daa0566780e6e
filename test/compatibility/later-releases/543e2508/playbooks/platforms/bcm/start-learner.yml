# BCM restarts all voters at once when an overlay gains a node, so the guard wants a snapshot of the cluster with its new learner.
- name: Take a snapshot before BCM restarts the voters
  etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }

- name: Start {{ node }} as a learner
  cmsh_overlay:
    overlays:
      - name: "{{ site.learners_overlay }}"
        clone_from: "{{ site.overlay }}"
        priority: 510
        all_head_nodes: false
        categories: []
        nodes: ["{{ node }}"]
        roles: [{ name: Etcd::Host, options_present: [--initial-cluster-state=existing] }]

- name: Wait until etcd runs steadily on {{ node }}
  systemd_check: { unit: etcd, stable_for: "{{ stable_for }}", timeout: "{{ start_timeout }}" }
  delegate_to: "{{ node }}"

- name: Wait until all voters are healthy again
  etcd_health: { stable_for: 2, timeout: "{{ start_timeout }}" }
