# Undoes a restore that was interrupted before it replaced any data: starts the members with the data that they have,
# and then the API servers of Kubernetes. Refuses nodes without data, and nodes with data of different clusters.
#
# If some members still run, BCM restarts them when the others come back into the overlay, which needs --allow
# voters-down.
#
#   quorate run start-cluster -e nodes=node001,node002,node003
- name: Start an etcd cluster with its existing data
  hosts: headnode
  expect_hosts: 1
  params:
    nodes: { type: nodes, minItems: 1, description: The nodes of the members }
  common_params: [overlay, learners_overlay, etcd_cluster, spool, api_hosts, backup_dir, stable_for, start_timeout]
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Look for an interrupted restore
          etcd_restore_record: { path: "{{ backup_dir }}/{{ site.etcd_cluster }}.restored.json", nodes: "{{ nodes }}" }
          delegate_to: "{{ inventory_hostname if site.traits.has_head_node else nodes[0] }}"
          register: earlier
        - name: Check that etcd will find its data on {{ item }}
          etcd_unit_check: { unit_required: false }
          delegate_to: "{{ item }}"
          loop: "{{ nodes }}"
          register: held
        - name: Check that all nodes hold data of one cluster
          etcd_preconditions:
            of: start-cluster
            nodes: "{{ nodes }}"
            cluster_ids: "{{ held.results | map(attribute='cluster_id') | list }}"
            restore: "{{ earlier.record }}"
            site: "{{ site }}"
          register: plan

    - name: Start the members
      block:
        - name: Take a snapshot
          etcd_snapshot: { directory: "{{ backup_dir }}", via: "{{ nodes }}" }
          when: nodes is not subset(site.nodes) and plan.has_quorum
        - include_tasks: platforms/{{ site.steps }}/start-members.yml
          vars: { refill: "{{ earlier.refill }}" }
          when: nodes is not subset(site.nodes)
        - include_tasks: platforms/{{ site.steps }}/start-etcd.yml
          when: nodes is subset(site.nodes)
        # Check mode still sees the stopped members.
        - name: Wait until {{ item }} is healthy
          wait_for_member:
            name: "{{ item }}"
            stable_for: "{{ stable_for }}"
            timeout: "{{ start_timeout }}"
            tolerate_for: "{{ start_timeout }}"
            via: "{{ nodes }}"
          loop: "{{ nodes }}"
          register: waited
          until: waited.healthy
          retries: 30
          delay: 1
          when: not check_mode

    - name: Clean up after the restore
      block:
        - name: Remove the data that the restore has built on {{ item }}
          etcd_discard_restore: { dest: "{{ site.data_dirs[item] }}" }
          delegate_to: "{{ item }}"
          loop: "{{ nodes }}"

    - name: Start the API servers
      block:
        - name: Find the API servers
          api_server_status:
            hosts: "{{ (site.api_hosts + nodes) | unique if site.api_hosts else [] }}"
            other_urls: "{{ site.taken_urls }}"
          register: api
        - import_tasks: steps/start-api-servers.yml
          vars: { serving_nodes: "{{ nodes }}" }

    - name: Verify
      block:
        - name: Check that the members are healthy
          etcd_postconditions: { healthy: "{{ nodes }}", via: "{{ nodes }}" }
          when: not check_mode
