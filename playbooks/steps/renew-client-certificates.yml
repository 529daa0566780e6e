# Renews the certificates of etcdctl and of the API server on one host. `client` is an item of `due` of etcd_client_certificates.
- block:
    - name: Renew the certificates of clients on {{ client.host }}
      etcd_client_certificates: { days: "{{ days }}", hosts: ["{{ client.host }}"], api_hosts: "{{ site.api_hosts | default([]) }}" }
