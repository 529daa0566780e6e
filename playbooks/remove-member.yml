# Removes a member: dead or alive, voter or learner, started or not. Its data are moved aside, not deleted.
# The last voter cannot be removed, nor can a healthy voter while another is down.
#
#   quorate run remove-member -e node=node003
- name: Remove a member from an etcd cluster
  hosts: headnode
  expect_hosts: 1
  lowers_fault_tolerance: true
  params:
    node: { type: node, default: "", description: The node whose member to remove }
    id:
      description: The ID of the member in hex, instead of `node`, for a member on a host that is not in the inventory
      type: string
      pattern: "^[0-9A-Fa-f]{0,16}$"
      default: ""
  common_params:
    [overlay, learners_overlay, etcd_cluster, spool, api_manifests, backup_dir, keep, start_timeout, stop_timeout,
     settle_timeout, unmark]
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that the member can be removed
          etcd_preconditions:
            of: remove-member
            node: "{{ node }}"
            id: "{{ id }}"
            site: "{{ site }}"
            repeated: "{{ repeated_run }}"
          register: plan
        - import_tasks: steps/check-nodes.yml

    - import_tasks: steps/remove-and-verify.yml
