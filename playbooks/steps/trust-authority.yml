# Makes `holder` trust the new authority.
- block:
    - name: Trust the new authority on {{ holder }}
      etcd_authority:
        { state: trusted, hosts: ["{{ holder }}"], members: "{{ members }}", api_hosts: "{{ site.api_hosts }}", authority: "{{ authority }}", extend: "{{ extend }}" }
    - import_tasks: load-authorities.yml
      vars: { restarts: "{{ rotation.to_trust }}" }
