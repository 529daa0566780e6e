# Renews the certificates of etcdctl and of the API server on one host. `client` is an item of `due` of
# etcd_client_certificates.
- name: Renew the certificates of clients on {{ client.host }}
  block:
    - name: Renew the certificates of clients on {{ client.host }}
      etcd_client_certificates:
        days: "{{ days }}"
        hosts: ["{{ client.host }}"]
        api_hosts: "{{ site.api_hosts | default([]) }}"
  undo:
    - import_tasks: revert-certificates.yml
      vars: { holder: "{{ client.host }}", pairs: "{{ client.pairs }}" }
    - meta: clear_undo
      when: reverted.left != []
