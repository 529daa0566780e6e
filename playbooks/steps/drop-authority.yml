# Makes `holder` stop trusting the old authority.
- block:
    - name: Drop the old authority on {{ holder }}
      etcd_authority:
        { state: dropped, hosts: ["{{ holder }}"], members: "{{ members }}", api_hosts: "{{ site.api_hosts }}", authority: "{{ authority }}", extend: "{{ extend }}" }
    - import_tasks: load-authorities.yml
      vars: { restarts: "{{ rotation.to_drop }}" }
