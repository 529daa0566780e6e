# etcd and the API servers read the trusted authorities only when they start. `restarts` is `to_trust` or `to_drop` of etcd_authority_plan.
- name: Find the leader
  etcd_preconditions: { of: rotate-authority, site: "{{ site }}" }
  register: present

- include_tasks: restart-member.yml
  loop: "{{ present.leader_last | select('in', restarts.members) | list }}"
  loop_control: { loop_var: node }

# An API server that uses only its own member has restarted with it.
- include_tasks: restart-one-api-server.yml
  loop: "{{ restarts.api_servers | reject('in', restarts.members if present.local_api_servers else []) | list }}"
  loop_control: { loop_var: api_host }
