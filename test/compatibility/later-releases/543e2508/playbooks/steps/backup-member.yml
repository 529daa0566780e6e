# Stops the voter `node`, unless an earlier run has, and copies its data. A complete copy is not made again. Certificates and their private
# keys are not copied: root on any node can read shared storage.
- name: Stop {{ node }}
  when: node in site.configured_nodes
  block:
    # The copy can be used only as long as the leader does not change: see rsync_dir.
    - name: Move leadership away from {{ node }}
      etcd_move_leader: { away_from: "{{ node }}" }
    - name: Take a snapshot before {{ node }} is stopped
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
    - include_tasks: platforms/{{ site.platform }}/stop-member.yml

- name: Copy the data of {{ node }}
  block:
    - name: Wait until etcd has stopped on {{ node }}
      systemd_check: { unit: etcd, state: inactive, timeout: "{{ stop_timeout }}" }
      delegate_to: "{{ node }}"
    - name: Copy the data of {{ node }}
      rsync_dir: { src: "{{ site.data_dirs[node] }}", dest: "{{ copies_dir }}/{{ node }}/etcd", wal_dir: "{{ site.wal_dirs[node] }}", marker: write }
      delegate_to: "{{ node }}"
      register: backed_up
    - name: Check that the other voters have a quorum
      etcd_postconditions: { site: "{{ site }}" }
      register: others
    - name: Check that the copy is that of {{ node }}
      assert:
        that: others.member_ids[node] | default('') == backed_up.member_id
        fail_msg: "the copy is of the member {{ backed_up.member_id }}, which is not the one on {{ node }}: quorate status"
