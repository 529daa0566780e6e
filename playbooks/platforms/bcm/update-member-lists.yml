# Tells the API servers of Kubernetes who the members are now, one after the other. BCM 9 does this itself. The schedule of
# snapshots is told too.
- name: Update the API servers
  block:
    # After a restore onto other nodes, the group of the inventory has none of the members.
    - name: Read the voters
      etcd_status: { via: "{{ restore.voters | default(omit) }}" }
      register: current
    - import_tasks: ../../steps/update-schedule.yml
      vars: { member_nodes: "{{ current.voter_nodes | sort }}" }
    - name: Update the API servers' list of members
      api_server_members:
        hosts: "{{ site.api_hosts }}"
        other_urls: "{{ site.taken_urls }}"
        members: "{{ site.client_urls | dict2items | selectattr('key', 'in', current.voter_nodes) | list | items2dict }}"
        manifests: "{{ api_manifests }}"
      register: told
    - name: Report API servers that must be updated later
      debug:
        msg: >-
          no answer from {{ told.unreachable | join(', ') }}. If Kubernetes API servers run there, update their list of members as soon as
          the hosts are back
        next: { playbook: update-api-servers }
      when: told.unreachable != []
