# Brings up to date whatever depends on who the members are. After an addition, `new_voters` has the nodes that were to
# be added.
- name: Update the settings of the voters
  when: new_voters is defined
  block:
    # The manifests keep their lists of members: an edit would restart etcd, and `kubeadm upgrade` resets the list
    # anyway.
    - name: Report what is left to do
      debug:
        msg: make sure that the load balancer of the control plane leads to {{ plan.to_add | join(', ') }}
      when: plan.to_add != []

- import_tasks: ../../steps/inherit-schedule.yml
  vars: { heirs: "{{ new_voters | default([]) }}", holders: "{{ plan.healthy_voter_nodes | default([]) }}" }
  when: new_voters is defined

# An API server that uses only its own member was stopped with that member, and can serve again once the member has a
# vote.
- name: Start the API servers of the voters
  when: site.traits.local_api_servers
  vars:
    # A dry run has stopped none, so it plans restarts. `kubeadm join` starts the API server of a new node by itself.
    stopped: >-
      {{ preflight.results | default([]) | rejectattr('skipped') | rejectattr('joins') | map(attribute='item') | list
      if check_mode else own.not_ready }}
  block:
    - name: Read the voters
      etcd_status:
      register: serving
    - name: Find the API servers that are not ready
      api_server_status: { hosts: "{{ serving.healthy_voter_nodes }}" }
      register: own
    - include_tasks: ../../steps/start-api-servers.yml
      vars:
        api: { hosts: "{{ stopped }}" }
        serving_nodes: "{{ serving.healthy_voter_nodes | union(stopped) }}"
        forget_cache: "{{ check_mode }}"
        start_timeout: 120
      when: stopped != []

- import_tasks: ../../steps/check-api-server-lists.yml
