# With BCM 10 and 11, tell the API servers of Kubernetes who the members are now, one after the other. BCM 9 does this itself.
- name: "6.3 Who are the voters now?"
  etcd_status:
    environment_module: "{{ environment_module }}"
  register: current

- name: "6.3 Tell the API servers of Kubernetes who the members are"
  api_server_members:
    hosts: "{{ site.api_hosts }}"
    other_urls: "{{ site.taken_urls }}"
    members: "{{ site.client_urls | dict2items | selectattr('key', 'in', current.voter_names) | list | items2dict }}"
  register: told

- name: "6.3 Report API servers that must be updated later"
  debug:
    msg: >-
      {{ told.unreachable | join(', ') }} do not answer. If API servers of Kubernetes run there, tell them who the members are as soon as the
      hosts are back: quorate run update-api-servers{{ site.inputs }}
  when: told.unreachable | length > 0
