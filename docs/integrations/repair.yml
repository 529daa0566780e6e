# Drains a node of Kubernetes and shuts it down. After the repair, it starts the node and lets it take pods again.
#
#   quorate run repair.yml -e node=node003
#   quorate run repair.yml -e node=node003 -e repaired=true
#
# kubectl must work on the machine that runs quorate, also while the node is off.
- name: Repair a node
  hosts: headnode
  params:
    node: { type: node, description: The node to repair }
    repaired: { type: boolean, default: false, description: Bring the node back }
  tasks:
    - when: not repaired
      block:
        - name: Check that {{ node }} can be shut down, before any pod has to leave
          check_mode: true
          block:
            - include_procedure: shut-down-member
              inputs: { node: "{{ node }}" }
        - name: Drain {{ node }}
          command: kubectl drain {{ node }} --ignore-daemonsets --timeout=10m
        - name: Shut down {{ node }}
          include_procedure: shut-down-member
          inputs: { node: "{{ node }}" }

    - when: repaired
      block:
        - name: Start {{ node }}
          include_procedure: start-member
          inputs: { node: "{{ node }}" }
        - name: Let {{ node }} take pods again
          command: kubectl uncordon {{ node }}
