# Replaces the old cluster by a new one on `nodes`, as plan-restore.yml has planned it.
- name: Stop the old cluster
  block:
    - name: Create the directory for the record
      directory: { path: "{{ backup_dir }}" }
      delegate_to: "{{ item }}"
      loop: "{{ record_hosts }}"
    - include_tasks: platforms/{{ site.steps }}/prepare-node.yml
      loop: "{{ nodes }}"
      loop_control: { loop_var: node }
    # Afterwards only this record says which old members must not come back. A later run recognizes the new cluster by it.
    - name: Record which cluster is restored
      copy: { dest: "{{ record }}", content: "{{ restore.record | to_json }}\n" }
      delegate_to: "{{ item }}"
      loop: "{{ record_hosts }}"
    - name: Stop the API server on {{ item }}
      api_server: { state: stopped }
      delegate_to: "{{ item }}"
      loop: "{{ api.hosts }}"
    - include_tasks: platforms/{{ site.steps }}/stop-cluster.yml
      vars: { old_nodes: "{{ (nodes + restore.record.fenced) | difference(plan.silent) }}" }
    - name: Wait until etcd has stopped on {{ item }}
      wait_for_etcd: { state: inactive, timeout: "{{ stop_timeout }}" }
      delegate_to: "{{ item }}"
      loop: "{{ (nodes + restore.record.fenced) | difference(plan.silent) }}"
    - name: Report old members that may come back with old data
      debug:
        msg: >-
          {{ plan.silent | join(', ') }}: no longer set up to run etcd. Move {{ site.data_dir }} aside on a node before it becomes a member
          again; add-member does that
      when: plan.silent != [] and site.traits.fences_absent_nodes

- name: Restore the snapshot
  block:
    - name: Restore the snapshot{{ '' if restore.record.bumped else '; ' ~ restore.revision_note }}
      etcd_restore:
        snapshot: "{{ snapshot }}"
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

- name: Start the new cluster
  block:
    - include_tasks: platforms/{{ site.steps }}/start-members.yml
      vars: { refill: "{{ restore.refill }}", members: "{{ restore.members }}" }
    - name: Report that {{ site.overlay }} now lists its nodes by name
      debug: { msg: "{{ site.overlay }} no longer applies to categories or head nodes, because that would start old members that are left out" }
      when: restore.record.bound_nodes != [] and restore.refill.categories is not defined
    - name: Wait until etcd runs on {{ item }}
      wait_for_etcd: { timeout: "{{ start_timeout }}" }
      delegate_to: "{{ item }}"
      loop: "{{ nodes }}"
    # A snapshot holds the alarms of the old cluster. If this fails, the next task says why.
    - name: Clear the NOSPACE alarm of the old cluster
      etcd_disarm: { via: "{{ nodes }}" }
      failed_when: false
      when: not check_mode
    - name: Wait until the new cluster has a quorum
      etcd_health: { via: "{{ nodes }}", voters: "{{ nodes | length }}", stable_for: 0, timeout: "{{ start_timeout }}" }
      when: not check_mode
    - name: Take a first snapshot of the new cluster
      etcd_snapshot: { directory: "{{ backup_dir }}", via: "{{ nodes }}" }
      when: not check_mode
