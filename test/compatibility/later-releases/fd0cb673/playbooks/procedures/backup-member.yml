# Section 7.1: stop the voter `node` and copy its data below `copies`. A node that is not in the overlay has already been stopped, and a
# complete copy is not made again. `overlay_state` is the state of the overlays. Certificates and their private keys are not copied: root
# on any node can read shared storage, and BCM issues new ones when the node comes back into the overlay.
- name: "7.1 Stop {{ node }}"
  when: node in overlay_state.overlays[0].nodes
  block:
    - name: "7. Is every voter healthy?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ stable_for + 10 }}"

    # The copy can be used only as long as the leader does not change: see rsync_dir.
    - name: "7.1 Move leadership away from {{ node }}"
      etcd_move_leader:
        environment_module: "{{ environment_module }}"
        away_from: "{{ node }}"

    - name: "4. Take a snapshot before {{ node }} is stopped"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"
        keep: "{{ keep }}"

    - name: "5.1 Take {{ node }} out of {{ site.overlay }}, which stops it"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
            nodes_absent: ["{{ node }}"]

- name: "7.1 Has etcd stopped on {{ node }}?"
  systemd_check:
    unit: etcd
    state: inactive
    timeout: "{{ stop_timeout }}"
  delegate_to: "{{ node }}"

- name: "7.1 Copy the data of {{ node }}"
  rsync_dir:
    src: "{{ site.data_dir }}"
    dest: "{{ copies }}/etcd"
    marker: write
    wal_dir: "{{ site.wal_dir }}"
    environment_module: "{{ environment_module }}"
  delegate_to: "{{ node }}"
  register: backed_up

- name: "7.1 Look at the cluster again"
  etcd_status:
    environment_module: "{{ environment_module }}"
  register: after_backup

- name: "7.1 Do the other voters have a quorum, and is the copy that of {{ node }}?"
  assert:
    that:
      - after_backup.quorum_status.spare_voters >= 0
      - after_backup.members | selectattr('name', 'equalto', node) | map(attribute='id') | list == [backed_up.member_id]
    fail_msg: >-
      {{ after_backup.quorum_status.healthy }} of {{ after_backup.quorum_status.voters }} voters are healthy, and a quorum
      needs {{ after_backup.quorum_status.quorum }};
      the copy is of member {{ backed_up.member_id }}: quorate status
