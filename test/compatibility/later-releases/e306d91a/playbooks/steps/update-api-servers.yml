# Tells the API servers of Kubernetes who the members are now, one after the other. BCM 9 does this itself.
- name: Update the API servers
  when: site.traits.updates_api_servers
  block:
    # After a restore onto other nodes, the group of the inventory has none of the members.
    - name: Read the voters
      etcd_status: { via: "{{ restore.voters | default(omit) }}" }
      register: current
    - name: Update the API servers' list of members
      api_server_members:
        hosts: "{{ site.api_hosts }}"
        other_urls: "{{ site.taken_urls }}"
        members: "{{ site.client_urls | dict2items | selectattr('key', 'in', current.voter_nodes) | list | items2dict }}"
        manifests: "{{ api_manifests }}"
      register: told
    - name: Report API servers that must be updated later
      debug:
        msg: >-
          no answer from {{ told.unreachable | join(', ') }}. If Kubernetes API servers run there, update their list of members as soon as
          the hosts are back
        next: { playbook: update-api-servers }
      when: told.unreachable != []

# An API server that uses only its own member was stopped with that member, and can serve again once the member has a vote.
- name: Start the API servers of the voters
  when: site.traits.local_api_servers
  block:
    - name: Read the voters
      etcd_status:
      register: serving
    - name: Find the API servers that are not ready
      api_server_status: { hosts: "{{ serving.healthy_voter_nodes }}" }
      register: own
    - include_tasks: start-api-servers.yml
      vars: { api: { hosts: "{{ own.not_ready }}" }, serving_nodes: "{{ serving.healthy_voter_nodes }}", start_timeout: 120 }
      when: not check_mode and own.not_ready != []

# Elsewhere, their options belong to whatever has installed Kubernetes.
- name: Check the API servers
  when: not site.traits.updates_api_servers and not site.traits.local_api_servers and site.api_hosts != []
  vars: { urls: "{{ site.client_urls | dict2items | selectattr('key', 'in', listed.voter_nodes) | list | items2dict }}" }
  block:
    - name: Read the voters
      etcd_status:
      register: listed
    - name: Read the members that the API servers know
      api_server_status: { hosts: "{{ site.api_hosts }}", members: "{{ urls }}" }
      register: known
    - name: Report API servers that must be updated
      debug: { msg: "set --etcd-servers of the API server on {{ known.outdated | join(', ') }} to {{ urls.values() | join(',') }}" }
      when: known.outdated != []
