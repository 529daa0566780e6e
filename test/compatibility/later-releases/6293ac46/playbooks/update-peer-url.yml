# Corrects the peer URL that etcd lists for a member, if it was changed to one at which the member does not listen.
# Other members reach it only at that URL: after its next restart it could get no snapshot from them, and no member can
# be added meanwhile. Restarts nothing.
#
#   quorate run update-peer-url -e node=node003
- name: Correct the peer URL of an etcd member
  hosts: headnode
  expect_hosts: 1
  params:
    node: { type: node, description: The node of the member }
    peer_url:
      description: The URL at which other members reach it; discovered by default
      type: string
      pattern: "^(https?://[^, ]+)?$"
      default: ""
  common_params: [overlay, learners_overlay, etcd_cluster, spool]
  vars:
    right_urls: "{{ peer_url or site.all_peer_urls[node] | join(',') }}"
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that {{ node }} is a member
          etcd_preconditions: { of: update-peer-url, node: "{{ node }}", site: "{{ site }}" }

    - name: Correct the peer URL of {{ node }}
      etcd_peer_url: { name: "{{ node }}", peer_url: "{{ right_urls }}" }

    - name: Verify
      block:
        - name: Check that etcd lists {{ node }} at that URL
          etcd_postconditions: { peer_urls: "{{ {node: right_urls} }}" }
