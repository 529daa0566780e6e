# Section 7.1: stop the voter `node` and copy its data and certificates below `copies`. A node that is out of the overlay has been
# stopped already; a copy that is complete is not made again. `standing` are the overlays.
- name: "7.1 {{ node }} has not been stopped yet"
  when: node in standing.overlays[0].nodes
  block:
    - name: "7. Every voter is healthy"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: "{{ stable_for }}"
        timeout: "{{ stable_for + 10 }}"

    # The copy can be put back as long as the leader does not change: see rsync_dir.
    - name: "7.1 {{ node }} does not lead"
      etcd_move_leader:
        environment_module: "{{ environment_module }}"
        away_from: "{{ node }}"

    - name: "4. Take a snapshot before {{ node }} is stopped"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"

    - name: "5.1 Take {{ node }} out of {{ overlay }}, which stops it"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
            nodes_absent: ["{{ node }}"]

- name: "7.1 etcd has stopped on {{ node }}"
  systemd_check:
    unit: etcd
    state: inactive
    timeout: "{{ stop_timeout }}"
  delegate_to: "{{ node }}"

- name: "7.1 Copy the data of {{ node }}"
  rsync_dir:
    src: "{{ spool }}"
    dest: "{{ copies }}/etcd"
    marker: write
    environment_module: "{{ environment_module }}"
  delegate_to: "{{ node }}"
  register: backed_up

- name: "7.1 Copy the certificates of {{ node }}"
  rsync_dir:
    src: "{{ config_dir }}"
    dest: "{{ copies }}/etc"
    environment_module: "{{ environment_module }}"
  delegate_to: "{{ node }}"

- name: "7.1 Look at the cluster again"
  etcd_status:
    environment_module: "{{ environment_module }}"
  register: after_backup

- name: "7.1 The others have a quorum, and the copy is of {{ node }}"
  assert:
    that:
      - after_backup.standing.margin >= 0
      - after_backup.members | selectattr('name', 'equalto', node) | map(attribute='id') | list == [backed_up.member_id]
    fail_msg: >-
      not healthy are {{ after_backup.members | rejectattr('health', 'equalto', 'healthy') | map(attribute='name') | join(', ') | default('none', true) }}; of {{ after_backup.standing.voters }} voters a quorum is {{ after_backup.standing.quorum }};
      the copy is of member {{ backed_up.member_id }}: quorate status
