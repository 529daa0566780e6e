# Create a new etcd cluster on `nodes` from a snapshot. `file` is the result of checking the snapshot, `plan` that of etcd_restore_plan.
# `old` are the nodes that run the old cluster or were configured to, `silent` those of them that do not answer, `api` the API servers.
- name: "2. Are all old members that do not answer named in `lost`?"
  assert:
    that: (silent + api.unreachable) | difference(lost) | length == 0
    fail_msg: >-
      {{ (silent + api.unreachable) | unique | difference(lost) | join(', ') }} do not answer. If they are only cut off, they may still have a
      quorum and serve clients. If they are off, or their data is lost, confirm it: -e lost={{ (silent + api.unreachable) | unique | join(',') }}

- name: "6.1 Does {{ one }} have enough disk space and a valid certificate?"
  etcd_node_check:
    etcd_cluster: "{{ etcd_cluster }}"
    data_dir: "{{ site.data_dir }}"
    peer_url: "{{ site.peer_urls[one] }}"
    db_size: "{{ file.size }}"
  delegate_to: "{{ one }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }

- name: "4. Show the contents of the snapshot"
  debug:
    msg: "{{ snapshot }} holds {{ file.keys }} keys, up to revision {{ file.revision }}; {{ plan.revision_note }}"

- name: "4. Create the directory for the record"
  directory:
    path: "{{ backup_dir }}"

- name: "6.1 Create the directory for certificates on every node"
  directory:
    path: "{{ site.certificate_dir }}"
  delegate_to: "{{ one }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }

# Once the overlays are empty, only this record says what they held, and which old members must not come back. A later run recognizes the
# new cluster by it.
- name: "4. Record which cluster is restored from this snapshot"
  copy:
    dest: "{{ record }}"
    content: "{{ plan.record | to_json }}\n"

- name: "6.3 Stop the API server of Kubernetes on {{ one }}"
  api_server:
    state: stopped
  delegate_to: "{{ one }}"
  loop: "{{ api.hosts }}"
  loop_control: { loop_var: one }

- name: "5.1 Take all nodes out of the overlays, which stops etcd"
  cmsh_overlay:
    overlays:
      - name: "{{ site.overlay }}"
        nodes: []
        categories: []
        all_head_nodes: false
      - name: "{{ site.learners_overlay }}"
        nodes_absent: "{{ overlay_state.overlays[1].nodes }}"
  allow: [voters-down, unseen, quorum-lost, no-quorum, alarm, wrong-cluster]

- name: "5.1 Is etcd stopped on every node that answers?"
  systemd_check:
    unit: etcd
    state: inactive
    timeout: "{{ stop_timeout }}"
  delegate_to: "{{ one }}"
  loop: "{{ old | difference(silent) }}"
  loop_control: { loop_var: one }

- name: "5.1 Report old members that may come back with old data"
  debug:
    msg: >-
      {{ silent | join(', ') }}: removed from all overlays, so BCM does not start etcd there. Move {{ site.data_dir }} aside on a node before
      it becomes a member again; add-member does that
  when: silent | length > 0

- name: "4. Restore the snapshot{{ '' if plan.record.bumped else '; ' ~ plan.revision_note }}"
  etcd_restore:
    snapshot: "{{ snapshot }}"
    sha256: "{{ file.sha256 }}"
    name: "{{ one }}"
    members: "{{ plan.members }}"
    token: "{{ plan.token }}"
    bump_revision: "{{ plan.bump_revision }}"
    without_checksum: "{{ without_checksum }}"
    dest: "{{ site.data_dir }}"
    wal_dir: "{{ site.wal_dir }}"
    environment_module: "{{ environment_module }}"
    lost: "{{ lost }}"
    via: "{{ nodes }}"
  delegate_to: "{{ one }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }

# One commit for all nodes: none of them runs yet, so BCM restarts none because of the others.
- name: "6.5 Put the nodes into {{ site.overlay }}, which starts them"
  cmsh_overlay:
    overlays:
      - name: "{{ site.overlay }}"
        nodes_present: "{{ plan.refill.nodes_present }}"
        categories: "{{ plan.refill.categories | default(omit) }}"
        all_head_nodes: "{{ plan.refill.all_head_nodes | default(omit) }}"

- name: "6.5 Report that {{ site.overlay }} names its nodes now"
  debug:
    msg: "{{ site.overlay }} no longer applies to categories or head nodes, because that would start old members that are left out"
  when: plan.record.bound_nodes | length > 0 and plan.refill.categories is not defined

- name: "6.5 Does etcd run on every node?"
  systemd_check:
    unit: etcd
    state: active
    timeout: "{{ start_timeout }}"
  delegate_to: "{{ one }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }

- name: "7.2 Does the new cluster have a quorum?"
  etcd_health:
    environment_module: "{{ environment_module }}"
    via: "{{ nodes }}"
    voters: "{{ nodes | length }}"
    stable_for: 0
    timeout: "{{ start_timeout }}"
  when: not check_mode

- name: "4. Take a first snapshot of the new cluster"
  etcd_snapshot:
    environment_module: "{{ environment_module }}"
    directory: "{{ backup_dir }}"
    via: "{{ nodes }}"
  when: not check_mode
