# The options of these API servers belong to whatever has installed Kubernetes, so quorate only says what to change.
- name: Check the API servers
  when: not site.traits.local_api_servers and site.api_hosts != []
  vars:
    urls: "{{ site.client_urls | dict2items | selectattr('key', 'in', listed.voter_nodes) | list | items2dict }}"
  block:
    - name: Read the voters
      etcd_status:
      register: listed
    - name: Read the members that the API servers know
      api_server_status: { hosts: "{{ site.api_hosts }}", members: "{{ urls }}" }
      register: known
    - name: Report API servers that must be updated
      debug:
        msg: >-
          set --etcd-servers of the API server on {{ known.outdated | join(', ') }} to {{ urls.values() | join(',') }}
      when: known.outdated != []
