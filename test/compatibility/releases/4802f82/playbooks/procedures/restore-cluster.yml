# Begin an etcd cluster anew on `nodes`, from the snapshot that was looked at as `file`. `before` is what is seen of the old cluster,
# `old` are the nodes that run it or were to, `silent` those of them that do not answer.
- name: "2. Old members that do not answer are known to be lost"
  assert:
    that: silent | difference(lost) | length == 0
    fail_msg: >-
      {{ silent | difference(lost) | join(', ') }} cannot be asked: if only cut off, they may still have a quorum and serve. If they are
      off or their data is gone, say so: -e lost={{ silent | join(',') }}

- name: "4. Every node reads the same snapshot"
  etcd_snapshot_check:
    path: "{{ snapshot }}"
    directory: "{{ backup_dir }}"
    environment_module: "{{ environment_module }}"
  delegate_to: "{{ one }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }
  register: read

- name: "4. It is the same file everywhere"
  assert:
    that: read.results | map(attribute='sha256') | unique | list == [file.sha256]

- name: "4. What the snapshot holds"
  debug:
    msg: "{{ snapshot }} holds {{ file.keys }} keys, up to revision {{ file.revision }}"

# A survivor answers for itself without quorum too.
- name: "4. What is newer than the snapshot"
  debug:
    msg: >-
      {{ one.name }} still holds revision {{ one.revision }}, and the snapshot ends at {{ file.revision }}. To restore that instead, take
      a snapshot of it first: ssh {{ one.name }} bash -lc 'module load {{ environment_module }}; etcdctl snapshot save {{ backup_dir }}/etcd-{{ one.name }}-last'
  loop: "{{ before.members | selectattr('revision', 'gt', file.revision) | list }}"
  loop_control: { loop_var: one, label: "{{ one.name }}" }

- name: "6.3 Read the unit of the API server"
  command:
    argv: [systemctl, show, --property=ExecStart, --, "{{ api_unit }}"]
  register: api
  changed_when: false

- name: "6.3 Stop the API server"
  systemd_service:
    name: "{{ api_unit }}"
    state: stopped
  when: "'--etcd-servers' in api.stdout"

- name: "4. There is a place for the record"
  directory:
    path: "{{ backup_dir }}"

# Once the overlays are empty, nothing else says whose old data must not come back.
- name: "5.1 Note which nodes are fenced"
  copy:
    dest: "{{ record }}"
    content: "{{ {'fenced': old | difference(nodes)} | to_json }}\n"

- name: "5.1 Take all nodes out of the overlays, which stops etcd"
  cmsh_overlay:
    overlays:
      - name: "{{ overlay }}"
        nodes_absent: "{{ standing.overlays[0].nodes }}"
      - name: "{{ learners_overlay }}"
        nodes_absent: "{{ standing.overlays[1].nodes }}"
  allow: [voters-down, unseen, quorum-lost, no-quorum]

- name: "5.1 etcd is stopped on every node that answers"
  systemd_check:
    unit: etcd
    state: inactive
    timeout: "{{ stop_timeout }}"
  delegate_to: "{{ one }}"
  loop: "{{ old | difference(silent) }}"
  loop_control: { loop_var: one }

- name: "5.1 Old members that may come back with old data"
  debug:
    msg: >-
      {{ silent | join(', ') }}: no overlay names them any more, so BCM does not start etcd on them. Move {{ spool }} aside there before
      one of them is to be a member again; add-member does
  when: silent | length > 0

- name: "6.2 Begin the list of members"
  set_fact:
    initial_cluster: []

- name: "6.2 List the members"
  set_fact:
    initial_cluster: "{{ initial_cluster + [one ~ '=https://' ~ hostvars[one].address ~ ':2380'] }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }

- name: "4. Restore the snapshot"
  etcd_restore:
    snapshot: "{{ snapshot }}"
    sha256: "{{ file.sha256 }}"
    name: "{{ one }}"
    members: "{{ initial_cluster }}"
    token: "{{ etcd_cluster }}-{{ file.checked_at }}"
    dest: "{{ spool }}"
    environment_module: "{{ environment_module }}"
    via: "{{ nodes }}"
  delegate_to: "{{ one }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }
  register: made

- name: "6.1 Every node has the directory for its certificates"
  directory:
    path: "{{ config_dir }}"
  delegate_to: "{{ one }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }

# By this a later run knows the cluster again.
- name: "4. Note which cluster is restored from which snapshot"
  copy:
    dest: "{{ record }}"
    content: "{{ {'cluster_id': made.results[0].cluster_id, 'snapshot': snapshot, 'sha256': file.sha256, 'nodes': nodes, 'fenced': old | difference(nodes)} | to_json }}\n"

# All in one commit: none of them runs yet, so none is restarted for the sake of the next.
- name: "6.5 Put the nodes into {{ overlay }}, which starts them"
  cmsh_overlay:
    overlays:
      - name: "{{ overlay }}"
        nodes_present: "{{ nodes }}"

- name: "6.5 etcd runs on every node"
  systemd_check:
    unit: etcd
    state: active
    timeout: "{{ start_timeout }}"
  delegate_to: "{{ one }}"
  loop: "{{ nodes }}"
  loop_control: { loop_var: one }

- name: "7.2 The new cluster has a quorum"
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
