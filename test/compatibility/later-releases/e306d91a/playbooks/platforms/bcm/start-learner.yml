# BCM restarts all voters at once when an overlay gains a node, so the guard requires a snapshot. One taken at the start of the procedure is
# enough.
- name: Take a snapshot before BCM restarts the voters
  etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}", reuse: true }

- import_tasks: announce-api-restart.yml

- name: Say with which options the learner starts
  debug: { msg: "{{ node }} starts with the members' options, and with those that only the learners have: {{ site.learner_options | join(' ') }}", in_plan: true }
  when: check_mode and site.learner_options | length > 1

# Section 6.3 of the vendor's article. An overlay that was kept gets the options that the members have now.
- name: Start {{ node }} as a learner
  cmsh_overlay:
    overlays:
      - name: "{{ site.overlay }}"
      - name: "{{ site.learners_overlay }}"
        clone_from: "{{ site.overlay }}"
        priority: 510
        all_head_nodes: false
        categories: []
        nodes: ["{{ node }}"]
        roles: [{ name: Etcd::Host, options: "{{ site.learner_options }}" }]

# The next two conditions only have to be met once here. Their stability is checked before the promotion.
- name: Wait until etcd runs on {{ node }}
  systemd_check: { unit: etcd, timeout: "{{ start_timeout }}", data_dir: "{{ site.data_dirs[node] }}", db_size: "{{ db_size }}" }
  delegate_to: "{{ node }}"

- name: Wait until all voters are healthy again
  etcd_health: { stable_for: 0, timeout: "{{ start_timeout }}" }
