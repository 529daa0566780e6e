# Starts the added voter on `node` while there is no quorum. BCM also restarts the other voter, which needs --allow
# voters-down.
- import_tasks: prepare-node.yml

- name: Start {{ node }} with the state `existing`
  cmsh_overlay:
    overlays:
      - name: "{{ site.overlay }}"
      - name: "{{ site.learners_overlay }}"
        clone_from: "{{ site.overlay }}"
        priority: 510
        all_head_nodes: false
        categories: []
        nodes_present: ["{{ node }}"]
        roles: [{ name: Etcd::Host, options: "{{ site.learner_options }}" }]
    started: ["{{ node }}"]
  allow: [voters-down, unseen]

- name: Say what is left to do for {{ node }}
  debug:
    msg: "{{ node }} is still in {{ site.learners_overlay }}. When it serves, move it to {{ site.overlay }}"
    next: { playbook: add-member, inputs: { node: "{{ node }}" } }
