# Stops the old cluster, and gives `nodes` the data of a new one, as plan-restore.yml has planned it.
- name: Prepare the nodes
  block:
    - import_tasks: save-old-data.yml
      vars: { holders: "{{ plan.answering }}" }
    - name: Create the directory for the record
      directory: { path: "{{ backup_dir }}" }
      delegate_to: "{{ item }}"
      loop: "{{ record_hosts }}"
    - include_tasks: platforms/{{ site.steps }}/prepare-node.yml
      loop: "{{ nodes }}"
      loop_control: { loop_var: node }
    - import_tasks: build-restored-data.yml
      when: restore.builds_ahead

- name: Stop the old cluster
  block:
    # Afterwards only this record says which old members must not come back. A later run recognizes the new cluster by
    # it.
    - name: Record which cluster is restored
      copy: { dest: "{{ record }}", content: "{{ restore.record | to_json }}\n" }
      delegate_to: "{{ item }}"
      loop: "{{ record_hosts }}"
    - name: Stop the API server on {{ item }}
      api_server: { state: stopped }
      delegate_to: "{{ item }}"
      loop: "{{ api.hosts }}"
      loop_control: { parallel: true }
    - include_tasks: platforms/{{ site.steps }}/stop-cluster.yml
      vars: { old_nodes: "{{ (nodes + restore.record.fenced) | difference(plan.silent) }}" }
    - name: Wait until etcd has stopped on {{ item }}
      wait_for_etcd: { state: inactive, timeout: "{{ stop_timeout }}" }
      delegate_to: "{{ item }}"
      loop: "{{ (nodes + restore.record.fenced) | difference(plan.silent) }}"
      loop_control: { parallel: true }
    # The old cluster has accepted writes since the first comparison.
    - name: Compare the data with the snapshot again
      etcd_restore_compare:
        hosts: "{{ plan.answering }}"
        served: "{{ plan.healthy_voter_nodes }}"
        snapshot: "{{ file }}"
        earlier: "{{ earlier }}"
        record: "{{ restore.record }}"
        site: "{{ site }}"
      register: compared
      when: plan.has_quorum and 'newer-data' not in allowed_risks and not check_mode
    - include_tasks: give-up-restore.yml
      when: compared is not skipped and compared.newer_node != ''
    - import_tasks: save-old-data.yml
      vars: { holders: "{{ plan.answering }}" }
      when: not check_mode
    # `--allow newer-data` covers the writes up to this stop, so a resumed run must not take them for a change by
    # somebody else.
    - name: Note the last revision on {{ item }}
      etcd_data_check: { data_dir: "{{ site.data_dirs[item] }}" }
      delegate_to: "{{ item }}"
      loop: "{{ plan.answering }}"
      loop_control: { parallel: true }
      when: plan.has_quorum and 'newer-data' in allowed_risks and not check_mode
    - name: Report old members that may come back with old data
      debug:
        msg: >-
          {{ plan.silent | join(', ') }}: no longer set up to run etcd. When a node is back, have its old data saved
        next: status
      when: plan.silent != [] and site.traits.fences_absent_nodes

- name: Restore the snapshot
  block:
    - import_tasks: build-restored-data.yml
      when: not restore.builds_ahead
    - name: >-
        {{ ['Restore the snapshot', restore.order_note, '' if restore.record.bumped else restore.revision_note] | select
        | join('; ') }}
      etcd_restore:
        snapshot: "{{ file.path }}"
        sha256: "{{ file.sha256 }}"
        name: "{{ site.member_names[item] }}"
        members: "{{ restore.members }}"
        token: "{{ restore.token }}"
        bump_revision: "{{ restore.bump_revision }}"
        without_checksum: "{{ without_checksum }}"
        dest: "{{ site.data_dirs[item] }}"
        wal_dir: "{{ site.wal_dirs[item] }}"
        lost: "{{ lost }}"
        via: "{{ nodes }}"
      delegate_to: "{{ item }}"
      loop: "{{ nodes }}"
