# Only BCM adds new members to the API servers' lists, so an API server that uses the member on `node` must already list
# another member. `present` is the current state of the cluster.
- name: Read the members that the API servers know
  api_server_status: { hosts: "{{ site.api_hosts }}" }
  register: clients

- name: Check that the API server on {{ item.host }} can do without {{ node }}
  assert:
    that: >-
      (item.host != node and site.client_urls[node] not in item.etcd_servers)
      or item.etcd_servers | intersect(other_urls) != []
    fail_msg: >-
      the API server on {{ item.host }} would lose etcd with {{ node }}. First add to its --etcd-servers:
      {{ other_urls | join(',') }}
  loop: "{{ clients.servers }}"
  loop_control: { label: "{{ item.host }}" }
  vars:
    other_urls: >-
      {{ present.voter_nodes | difference([node]) | select('in', site.client_urls) | map('extract', site.client_urls)
      | list }}
