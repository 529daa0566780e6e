# Makes the host `holder` trust the new authority.
- name: Trust the new authority on {{ holder }}
  block:
    - name: Trust the new authority on {{ holder }}
      etcd_authority:
        state: trusted
        hosts: ["{{ holder }}"]
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
    - import_tasks: load-authorities.yml
      vars: { restarts: "{{ rotation.to_trust }}" }
  # A member that serves is not restarted again. The authority that it still has in memory loses its key, and can sign
  # nothing.
  undo:
    - name: Remove the new authority from {{ holder }}
      etcd_authority:
        state: trusted
        take_back: true
        hosts: ["{{ holder }}"]
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
      when: holder in rotation.lacking
    - import_tasks: revive-holder.yml
