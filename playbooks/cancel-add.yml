# Cancels the addition of a node that is still a learner, because a stuck learner blocks every other addition. Removes
# it from etcd, stops it, and moves its data aside. Refuses to remove a voter: use remove-member for that.
#
#   quorate run cancel-add -e node=node003
- name: Cancel the addition of a member
  hosts: headnode
  expect_hosts: 1
  params:
    node: { type: node, default: "", description: The node whose addition to cancel }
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
        - name: Check that the member is a learner
          etcd_preconditions:
            of: cancel-add
            node: "{{ node }}"
            id: "{{ id }}"
            site: "{{ site }}"
            repeated: "{{ repeated_run }}"
          register: plan
        - import_tasks: steps/check-nodes.yml

    - import_tasks: steps/remove-and-verify.yml
