# Makes the host `holder` stop trusting the old authority.
- name: Drop the old authority on {{ holder }}
  block:
    - name: Drop the old authority on {{ holder }}
      etcd_authority:
        state: dropped
        hosts: ["{{ holder }}"]
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
    - import_tasks: load-authorities.yml
      vars: { restarts: "{{ rotation.to_drop }}" }
  undo:
    - name: Say why the old authority stays dropped
      debug:
        msg: the old authority is not trusted again, because the clients have left it. To finish dropping it
        next: { playbook: rotate-authority, inputs: { drop_old: true, authority: "{{ same_authority }}" } }
    - meta: clear_undo
    - import_tasks: revive-holder.yml
