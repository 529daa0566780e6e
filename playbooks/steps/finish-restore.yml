# Runs the final steps of restore-cluster, once the new cluster is up. If that `is_foreseen`, a dry run still sees the
# old cluster, so it only plans the changes.
- name: Check the restored cluster
  block:
    - import_tasks: read-site.yml
    - name: Wait until all voters are healthy and hold the same data
      etcd_health:
        via: "{{ restore.voters }}"
        learners: 0
        equal_hashes: true
        stable_for: "{{ stable_for }}"
        count_proven: true
        timeout: "{{ start_timeout }}"
      register: seen
      when: not is_foreseen
    - name: Check that this is the restored cluster
      assert:
        that: seen.cluster_id == restore.record.cluster_id and seen.voters == restore.voters | length
        fail_msg: >-
          the cluster {{ seen.cluster_id }} of {{ seen.voter_names | sort | join(', ') }} is not the one restored on
          {{ restore.voters | sort | join(', ') }}
        purpose: To see the current members
        next: status
      when: seen is not skipped
    - name: Check that exactly these nodes are voters
      etcd_postconditions:
        voters: "{{ restore.voters }}"
        settled: true
        via: "{{ restore.voters }}"
        site: "{{ site }}"
      when: not is_foreseen

- import_tasks: set-old-data-aside.yml

- name: Start the API servers
  block:
    # BCM 9 may have restarted an API server in the meantime. That server must drop its cache of the old cluster.
    - import_tasks: start-api-servers.yml
      vars: { serving_nodes: "{{ restore.voters }}", forget_cache: "{{ not restore.record.finished }}" }
    # This takes as long as the database is large, so Kubernetes does not wait for it.
    - import_tasks: take-first-snapshot.yml
      vars: { via: "{{ restore.voters }}" }
      when: restore.starts or not restore.record.finished
    # With several etcd clusters, the other hosts have the API servers of those.
    - name: Report API servers that have lost their manifest
      vars: { lacking: "{{ site.api_hosts | difference(api.hosts + api.unreachable + [inventory_hostname]) }}" }
      debug:
        msg: >-
          no API server was found on {{ lacking | join(', ') }}. If a reboot has deleted its manifest, write it again:
          /cm/local/apps/cmd/scripts/cm-kubeadm-manage --kube-cluster {{ site.etcd_cluster | replace('kube-', '') }}
          update_apiserver NODE
      when: >-
        site.traits.has_head_node and site.taken_nodes == [] and 'static pod' in api.servers | map(attribute='runs_as')
        and lacking != []
    # The snapshot may hold an older list of members.
    - include_tasks: platforms/{{ site.steps }}/update-member-lists.yml
      when: site.traits.updates_api_servers or not is_foreseen
    - name: Record that the restore is finished
      copy:
        dest: "{{ record }}"
        content: >
          {{ restore.record | combine({'finished': true, 'revision': revision}) | to_json }}
      vars: { revision: "{{ 0 if seen is skipped else seen.members | map(attribute='revision') | max }}" }
      delegate_to: "{{ item }}"
      loop: "{{ record_hosts }}"
      when: not restore.record.finished
    - import_tasks: check-api-servers.yml
      when: seen is not skipped and not check_mode

- import_tasks: inherit-schedule.yml
  vars: { heirs: "{{ restore.voters }}", holders: "{{ plan.answering }}" }

- name: Verify
  when: not is_foreseen
  block:
    - name: Check that the restored members are still healthy
      etcd_postconditions: { healthy: "{{ restore.voters }}", via: "{{ restore.voters }}" }
