# yaml-language-server: $schema=.schemas/playbook.schema.json
# Restarts etcd on one member, if the cluster is healthy.
#
#   quorate run starter.yml -e node=node002
- name: "starter"
  hosts: headnode
  params:
    node: { type: node, default: node001, description: The node of the member to restart }
  tasks:
    - name: Check that all voters are healthy
      etcd_health: { timeout: 10 }

    - name: Move leadership away from {{ node }}
      etcd_move_leader: { away_from: "{{ node }}" }

    - name: Restart etcd
      systemd_service: { name: etcd, state: restarted }
      delegate_to: "{{ node }}"

    - name: Wait until all voters are healthy again
      etcd_health:
