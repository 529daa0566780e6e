# Replaces the certificates on the host `holder`. etcd and its clients read them for each connection, so nothing
# restarts.
- name: Issue new certificates on {{ holder }}
  block:
    - name: Issue new certificates on {{ holder }}
      etcd_authority:
        state: issued
        hosts: ["{{ holder }}"]
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
  undo:
    - import_tasks: revert-certificates.yml
      vars: { pairs: "{{ rotation.to_issue[holder] }}" }
    - meta: clear_undo
      when: reverted.left != []
