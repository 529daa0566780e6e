# Checks the API servers of Kubernetes, which are the clients this etcd is for: each must be ready, and its list of etcd servers must contain
# every voter. Takes `seen`, the result of etcd_health or etcd_status.
- name: "6.3 Look at the API servers of Kubernetes"
  api_server_status:
    hosts: "{{ site.api_hosts }}"
    other_urls: "{{ site.taken_urls }}"
    members: "{{ site.client_urls | dict2items | selectattr('key', 'in', seen.voter_names) | list | items2dict }}"
    timeout: 10
  register: api

- name: "6.3 Is every API server ready?"
  assert:
    that: api.not_ready | length == 0
    fail_msg: "the API server on {{ api.not_ready | join(', ') }} is not ready: quorate run restart-api-server"

- name: "6.3 Does every API server know every voter?"
  assert:
    that: api.outdated | length == 0
    fail_msg: >-
      the API server on {{ api.outdated | join(', ') }} does not know every voter.
      {{ 'To update its list: quorate run update-api-servers' ~ site.inputs if 'static pod' in api.servers | map(attribute='runs_as')
      else 'BCM writes its list: check the overlays, then restart it with: systemctl restart kube-apiserver' }}
