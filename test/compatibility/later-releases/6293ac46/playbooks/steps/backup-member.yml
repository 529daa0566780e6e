# Stops the voter `node`, unless an earlier run has, and copies its data. A complete copy is not made again.
# Certificates and their private keys are not copied: root on any node can read shared storage.
- name: Stop {{ node }}
  when: node in site.configured_nodes
  block:
    # The copy preserves file owners, so check that root can set owners on this storage before stopping the member.
    - block:
        - name: Create the directory for the copy of {{ node }}
          directory: { path: "{{ copies_dir }}/{{ node }}", mode: "0700", owner: root }
          delegate_to: "{{ node }}"
      rescue:
        - name: Report that the data cannot be copied there
          fail:
            msg: >-
              {{ node }} is not stopped, because its data cannot be copied to {{ copies_dir }}:
              {{ ansible_failed_result.msg }}
            hint: >-
              root must be able to write and own files there, which root_squash prevents. Name other storage with -e
              copies_dir=DIRECTORY
    # The copy can be used only as long as the leader does not change: see rsync_dir.
    - name: Move leadership away from {{ node }}
      etcd_move_leader: { away_from: "{{ node }}" }
    - name: Take a snapshot before {{ node }} is stopped
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}", not_from: "{{ node }}" }
    - include_tasks: platforms/{{ site.steps }}/stop-member.yml

# Section 7.1 of the vendor's article, without its copy of the certificates.
- name: Copy the data of {{ node }}
  block:
    - name: Wait until etcd has stopped on {{ node }}
      wait_for_etcd: { state: inactive, timeout: "{{ stop_timeout }}" }
      delegate_to: "{{ node }}"
    - name: Copy the data of {{ node }}
      rsync_dir:
        src: "{{ site.data_dirs[node] }}"
        dest: "{{ copies_dir }}/{{ node }}/etcd"
        wal_dir: "{{ site.wal_dirs[node] }}"
        marker: write
      delegate_to: "{{ node }}"
      register: backed_up
    - name: Check that the other voters have a quorum
      etcd_postconditions: { site: "{{ site }}" }
      register: others
    - name: Check that the copy belongs to {{ node }}
      assert:
        that: others.member_ids[node] | default('') == backed_up.member_id
        fail_msg: "the copy belongs to the member {{ backed_up.member_id }}, not to the member on {{ node }}"
        next: status
