# Restarts etcd and the API server on `holder`, because they read the trusted authorities only when they start.
# `restarts` is `to_trust` or `to_drop` of etcd_authority_plan.
- include_tasks: restart-member.yml
  vars: { node: "{{ holder }}" }
  when: holder in restarts.members and holder in members

# An API server that uses only its own member has restarted with it.
- include_tasks: restart-one-api-server.yml
  vars: { api_host: "{{ holder }}" }
  when: holder in restarts.api_servers and not (plan.local_api_servers and holder in restarts.members)
