# Checks that the other hosts are ready before a membership change begins. `plan` is the result of etcd_preconditions.
- name: Check that no other cluster with keys is stopped
  assert:
    that: "'other-cluster' in allowed_risks"
    fail_msg: >-
      etcd on {{ plan.with_other_keys | join(', ') }} runs as another cluster, which has keys of its own. Check the name
      of the node. If it is right, that etcd is stopped and its data are kept, but its keys do not get into this cluster
    again_with: --allow other-cluster
  when: plan.with_other_keys != []

- name: Check that etcd is stopped on {{ item }}
  wait_for_etcd: { state: inactive, timeout: 0 }
  delegate_to: "{{ item }}"
  loop: "{{ plan.unlisted }}"
  loop_control: { parallel: true }

- include_tasks: platforms/{{ site.steps }}/check-new-nodes.yml
  vars: { new_nodes: "{{ plan.to_fill }}" }
  when: not site.traits.writes_settings

- name: Check the installation, disk and certificate of {{ item }}
  etcd_node_check:
    data_dir: "{{ site.data_dirs[item] }}"
    peer_url: "{{ site.peer_urls[item] }}"
    db_size: "{{ plan.db_size }}"
    versions: >-
      {{ plan.members | selectattr('node', 'in', plan.healthy_voter_nodes)
      | items2dict(key_name='node', value_name='version') }}
    peers: >-
      {{ plan.healthy_voter_nodes | intersect(site.nodes) | difference([item]) | map('extract', site.peer_urls)
      | list }}
  delegate_to: "{{ item }}"
  loop: "{{ plan.to_fill }}"
  loop_control: { parallel: true }
  register: node_checks

- name: Name a newer version of etcd
  debug:
    msg: "{{ item.item }} would join with etcd {{ item.newer_version }}, which is newer than that of the members"
    in_plan: true
  loop: "{{ node_checks.results | selectattr('newer_version', 'defined') | list }}"
  loop_control: { label: "{{ item.item }}" }

# This is only a warning, because the platform or a step of the site may yet open the port.
- name: Warn of closed peer ports
  debug:
    msg: >-
      {{ item.item }} cannot connect to the peer port at {{ item.closed | join(', ') }}. Unless that is opened, its
      member cannot join
    in_plan: true
  loop: "{{ node_checks.results | selectattr('closed') | list }}"
  loop_control: { label: "{{ item.item }}" }

- name: Check that the API servers can be updated
  api_server_status:
    hosts: "{{ site.api_hosts }}"
    other_urls: "{{ site.taken_urls }}"
    updatable: true
    readiness: false
  when: site.traits.updates_api_servers and not leaves_api_servers | default(false)
