# Part of an undo: brings back etcd and the API server on `holder`, if the run has left them down.
- import_tasks: revive-member.yml
  vars: { nodes: "{{ [holder] | select('in', members) | list }}", timeout: "{{ settle_timeout }}" }

- name: Start the API server on {{ holder }}
  api_server: { state: started, timeout: "{{ settle_timeout }}" }
  delegate_to: "{{ holder }}"
  when: holder in rotation.to_trust.api_servers + rotation.to_drop.api_servers
