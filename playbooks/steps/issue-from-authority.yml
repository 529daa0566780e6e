# Replaces the certificates on `holder`. etcd and its clients read them for each connection, so nothing restarts.
- block:
    - name: Issue new certificates on {{ holder }}
      etcd_authority:
        { state: issued, hosts: ["{{ holder }}"], members: "{{ members }}", api_hosts: "{{ site.api_hosts }}", authority: "{{ authority }}", extend: "{{ extend }}" }
