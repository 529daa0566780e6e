# Undoes a restore that was interrupted before it replaced any data: puts the members back into their overlay, so that BCM starts them with
# the data that they have, and starts the API servers of Kubernetes. Refuses nodes without data, and nodes with data of different clusters.
#
# If some members still run, BCM restarts them when the others come back into the overlay, which needs --allow voters-down.
#
#   quorate run start-cluster -e nodes=node001,node002,node003
- name: Start an etcd cluster with the data that it has
  hosts: headnode
  expect_hosts: 1
  params:
    nodes:
      description: The nodes of the members
      type: nodes
      minItems: 1
    overlay:
      description: The configuration overlay whose nodes run etcd; read from BCM by default
      type: string
      default: ""
    learners_overlay:
      description: The configuration overlay that starts a node as a learner; by default, the name of `overlay` with -learners appended
      type: string
      default: ""
    etcd_cluster:
      description: The name of the etcd cluster in BCM, which is also the name of its environment module
      type: string
      default: kube-default
    spool:
      description: etcd's data directory on the nodes; read from BCM by default
      type: string
      default: ""
    api_hosts:
      description: The hosts with an API server of Kubernetes, or `none`; read from BCM by default
      type: nodes
      unlisted: true
      default: []
    backup_dir:
      description: The directory for snapshots, on storage that is not tied to a node
      type: string
      default: /cm/shared/backup/etcd
    stable_for:
      description: Seconds that every voter must be healthy at the end
      type: number
      minimum: 0
      default: 6
    start_timeout:
      description: Timeout in seconds for BCM to start the members
      type: number
      default: 300
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    clusters: "{{ held.results | map(attribute='cluster_id') | unique | list }}"
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "6.1 Are the nodes free of other etcd clusters?"
      import_tasks: procedures/check-free.yml
      vars:
        wanted: "{{ nodes }}"

    - name: "Look for an interrupted restore"
      etcd_restore_record:
        path: "{{ backup_dir }}/{{ etcd_cluster }}.restored.json"
        nodes: "{{ nodes }}"
      register: earlier

    - name: "Will etcd find its data on {{ item }}?"
      etcd_unit_check:
        unit_required: false
      delegate_to: "{{ item }}"
      loop: "{{ nodes }}"
      register: held

    - name: "Do all nodes hold data of one cluster?"
      assert:
        that: clusters | length == 1 and clusters != [''] and (earlier.record.finished or earlier.record.cluster_id not in clusters)
        fail_msg: >-
          {% for one in held.results %}{{ one.item }} holds {{ 'data of the cluster ' ~ one.cluster_id if one.cluster_id else 'no data' }}; {% endfor %}
          nothing was started. {{ 'To see what helps: quorate status' if earlier.record.finished else 'The restore has replaced data already.
          To finish it: quorate run restore-cluster -e nodes=' ~ earlier.record.nodes | join(',') ~ ' -e snapshot=' ~ earlier.record.snapshot ~ site.inputs }}

    - name: "Put the members back"
      when: nodes is not subset(site.nodes)
      block:
        - name: "Look at the members"
          etcd_status:
            environment_module: "{{ environment_module }}"
            without_quorum: tell
            via: "{{ nodes }}"
          register: before

        - name: "4. Take a snapshot before BCM restarts the voters"
          etcd_snapshot:
            environment_module: "{{ environment_module }}"
            directory: "{{ backup_dir }}"
            via: "{{ nodes }}"
          when: before.quorum_status.spare_voters >= 0

        - name: "6.5 Put the nodes into {{ site.overlay }}, which starts them"
          cmsh_overlay:
            overlays:
              - name: "{{ site.overlay }}"
                nodes_present: "{{ earlier.refill.nodes_present }}"
                categories: "{{ earlier.refill.categories | default(omit) }}"
                all_head_nodes: "{{ earlier.refill.all_head_nodes | default(omit) }}"
          allow: [voters-down]

    # Check mode still sees the stopped members.
    - name: "Is {{ item }} healthy?"
      wait_for_member:
        name: "{{ item }}"
        stable_for: "{{ stable_for }}"
        timeout: "{{ start_timeout }}"
        tolerate_for: "{{ start_timeout }}"
        environment_module: "{{ environment_module }}"
        via: "{{ nodes }}"
      loop: "{{ nodes }}"
      register: waited
      until: waited.healthy
      retries: 30
      delay: 1
      when: not check_mode

    - name: "6.3 Look at the API servers of Kubernetes"
      api_server_status:
        hosts: "{{ (site.api_hosts + nodes) | unique if site.api_hosts else [] }}"
        other_urls: "{{ site.taken_urls }}"
      register: api

    - name: "6.3 Start the API servers"
      import_tasks: procedures/start-api-servers.yml
      vars:
        serving_nodes: "{{ nodes }}"
