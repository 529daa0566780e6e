# Create a new etcd cluster on `nodes` from a snapshot. `file` is the result of checking the snapshot, `before` the state of the old cluster.
# `old` are the nodes that run the old cluster or were configured to, `silent` those of them that do not answer, `api` the API servers.
- name: "2. Are all old members that do not answer named in `lost`?"
  assert:
    that: (silent + api.unreachable) | difference(lost) | length == 0
    fail_msg: >-
      {{ (silent + api.unreachable) | unique | difference(lost) | join(', ') }} do not answer. If they are only cut off, they may still have a
      quorum and serve clients. If they are off, or their data is lost, confirm it: -e lost={{ (silent + api.unreachable) | unique | join(',') }}

- name: "4. Can every node read the snapshot?"
  etcd_snapshot_check:
    path: "{{ snapshot }}"
    directory: "{{ backup_dir }}"
    environment_module: "{{ environment_module }}"
  delegate_to: "{{ one }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }
  register: read

- name: "4. Does every node see the same file?"
  assert:
    that: read.results | map(attribute='sha256') | unique | list == [file.sha256]

- name: "4. Show the contents of the snapshot"
  debug:
    msg: "{{ snapshot }} holds {{ file.keys }} keys, up to revision {{ file.revision }}"

- name: "6.3 Stop the API server of Kubernetes on {{ one }}"
  api_server:
    state: stopped
  delegate_to: "{{ one }}"
  loop: "{{ api.hosts }}"
  loop_control: { loop_var: one }

- name: "4. Create the directory for the record"
  directory:
    path: "{{ backup_dir }}"

# Once the overlays are empty, only this record says which old members must not come back.
- name: "5.1 Note which nodes are fenced"
  copy:
    dest: "{{ record }}"
    content: "{{ {'fenced': old | difference(nodes)} | to_json }}\n"

- name: "5.1 Take all nodes out of the overlays, which stops etcd"
  cmsh_overlay:
    overlays:
      - name: "{{ site.overlay }}"
        nodes_absent: "{{ overlay_state.overlays[0].nodes }}"
      - name: "{{ site.learners_overlay }}"
        nodes_absent: "{{ overlay_state.overlays[1].nodes }}"
  allow: [voters-down, unseen, quorum-lost, no-quorum]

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

- name: "6.2 Start the list of members"
  set_fact:
    initial_cluster: []

- name: "6.2 Add each node to the list"
  set_fact:
    initial_cluster: "{{ initial_cluster + [one ~ '=' ~ site.peer_urls[one]] }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }

- name: "4. Restore the snapshot"
  etcd_restore:
    snapshot: "{{ snapshot }}"
    sha256: "{{ file.sha256 }}"
    name: "{{ one }}"
    members: "{{ initial_cluster }}"
    token: "{{ etcd_cluster }}-{{ file.checked_at }}"
    dest: "{{ site.data_dir }}"
    environment_module: "{{ environment_module }}"
    lost: "{{ lost }}"
    via: "{{ nodes }}"
  delegate_to: "{{ one }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }
  register: made

- name: "6.1 Create the directory for certificates on every node"
  directory:
    path: "{{ site.certificate_dir }}"
  delegate_to: "{{ one }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }

# A later run recognizes the cluster by this record.
- name: "4. Record which cluster is restored from this snapshot"
  copy:
    dest: "{{ record }}"
    content: "{{ {'cluster_id': made.results[0].cluster_id, 'snapshot': snapshot, 'sha256': file.sha256, 'nodes': nodes, 'fenced': old | difference(nodes)} | to_json }}\n"

# One commit for all nodes: none of them runs yet, so BCM restarts none because of the others.
- name: "6.5 Put the nodes into {{ site.overlay }}, which starts them"
  cmsh_overlay:
    overlays:
      - name: "{{ site.overlay }}"
        nodes_present: "{{ nodes }}"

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
