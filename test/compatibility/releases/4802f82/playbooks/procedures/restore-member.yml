# Section 7.2: put the data and the certificates of the stopped voter `node` back from the copy below `copies`, and start it. With
# `on_stale: leave`, a copy that the member may have outrun is left where it is, and `put_back.stale` says why.
#
# BCM restarts all other voters at the same moment when the node comes back into the overlay (section 6.3), while this member is
# still down: --allow voters-down must say that this is accepted.
- name: "7.2 etcd is stopped on {{ node }}"
  systemd_check:
    unit: etcd
    state: inactive
    timeout: 0
  delegate_to: "{{ node }}"

- name: "7.2 Put the data of {{ node }} back"
  rsync_dir:
    src: "{{ copies }}/etcd"
    dest: "{{ spool }}"
    marker: check
    on_stale: "{{ on_stale }}"
    environment_module: "{{ environment_module }}"
  delegate_to: "{{ node }}"
  register: put_back

- name: "7.2 The copy is stale, and left where it is"
  debug:
    msg: "the copy of {{ node }} must not be put back: {{ put_back.stale }}"
  when: put_back.stale != ''

# Before the node is stopped nobody can tell whether its copy will be stale: a rehearsal shows what comes if it is not.
- name: "7.2 The copy is not stale"
  when: check_mode or put_back.stale == ''
  block:
    - name: "7.2 Put the certificates of {{ node }} back"
      rsync_dir:
        src: "{{ copies }}/etc"
        dest: "{{ config_dir }}"
        environment_module: "{{ environment_module }}"
      delegate_to: "{{ node }}"

    - name: "4. Take a snapshot before BCM restarts the voters"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"

    - name: "7.2 Put {{ node }} into {{ overlay }}, which starts it"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
            nodes_present: ["{{ node }}"]
      allow: [voters-down]

    - name: "7.2 etcd is started on {{ node }}"
      systemd_check:
        unit: etcd
        state: active
        timeout: "{{ start_timeout }}"
      delegate_to: "{{ node }}"

    # Until then nothing can be read, so whatever looks at the cluster next would fail.
    - name: "6.3 The voters have come back"
      etcd_health:
        environment_module: "{{ environment_module }}"
        stable_for: 0
        timeout: "{{ start_timeout }}"
      when: not check_mode
