# BCM 9 restarts the API servers of Kubernetes when an overlay gains a node (section 6.3 of the vendor's article). With BCM 10 and 11 they
# are static pods, which it leaves alone. Sets `api_to_restart`, for steps/wait-for-restarted-api-servers.yml.
- name: Find the API servers that BCM restarts
  api_server_status: { hosts: "{{ site.api_hosts }}", other_urls: "{{ site.taken_urls }}", readiness: false }
  register: api_before

- name: Note the API servers that must come back
  set_fact:
    api_to_restart: "{{ api_before.servers | selectattr('runs_as', 'eq', 'systemd unit') | selectattr('running') | map(attribute='host') | list }}"

- name: Announce the restart of the API servers
  debug:
    msg: "BCM also restarts the API server of Kubernetes on {{ api_to_restart | join(', ') }}"
    in_plan: true
  when: check_mode and api_to_restart != [] and not api_restart_announced | default(false)

- name: Note the announcement, which holds for all nodes
  set_fact:
    api_restart_announced: "{{ api_to_restart != [] }}"
