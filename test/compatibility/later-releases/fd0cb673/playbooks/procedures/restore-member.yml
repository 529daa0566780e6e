# Section 7.2: put the data of the stopped voter `node` back from the copy below `copies`, and start it. BCM issues its certificates. With
# `on_stale: leave`, a stale copy is not used, and `put_back.stale` says why.
#
# BCM restarts all other voters at once when the node comes back into the overlay (section 6.3), while this member is still down. The run
# needs --allow voters-down to accept this.
- name: "7.2 Is etcd stopped on {{ node }}?"
  systemd_check:
    unit: etcd
    state: inactive
    timeout: 0
  delegate_to: "{{ node }}"

- name: "7.2 Restore the data of {{ node }}"
  rsync_dir:
    src: "{{ copies }}/etcd"
    dest: "{{ site.data_dir }}"
    marker: check
    wal_dir: "{{ site.wal_dir }}"
    on_stale: "{{ on_stale }}"
    environment_module: "{{ environment_module }}"
  delegate_to: "{{ node }}"
  register: put_back

- name: "7.2 Report that the copy is stale"
  debug:
    msg: "the copy of {{ node }} must not be put back: {{ put_back.stale }}"
  when: put_back.stale != ''

# Only after the node has stopped is it known whether its copy is stale. A dry run assumes that it is not.
- name: "7.2 Start {{ node }} with the restored data"
  when: check_mode or put_back.stale == ''
  block:
    - name: "4. Take a snapshot before BCM restarts the voters"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"
        keep: "{{ keep }}"

    - name: "7.2 Put {{ node }} into {{ site.overlay }}, which starts it"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
            nodes_present: ["{{ node }}"]
      allow: [voters-down]

    - name: "7.2 Has etcd started on {{ node }}?"
      systemd_check:
        unit: etcd
        state: active
        timeout: "{{ start_timeout }}"
      delegate_to: "{{ node }}"

    # Until the voters are back, any task that reads the cluster would fail.
    - name: "6.3 Are all voters healthy again?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        known_alarms: "{{ before.alarms | default([]) }}"
        stable_for: 0
        timeout: "{{ start_timeout }}"
      when: not check_mode
