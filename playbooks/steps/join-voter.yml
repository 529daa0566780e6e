# Starts the second voter on `node`, which has no data of its own and is needed for a quorum. `steps` lists the steps
# that it needs.
- name: Let {{ node }} join
  block:
    - import_tasks: read-site.yml
    # The API servers are left as they are, so BCM's script for them is not needed.
    - import_tasks: check-nodes.yml
      vars: { leaves_api_servers: true }
    - name: Check that the data of {{ node }} are not merely hidden
      etcd_unit_check: { unit_required: false }
      delegate_to: "{{ node }}"
    - include_tasks: remove-member.yml
    - include_tasks: platforms/{{ site.steps }}/join-voter.yml
