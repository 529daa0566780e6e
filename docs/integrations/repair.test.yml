- name: drains the node and shuts it down
  given: { platform: [bcm, kubeadm] }
  run: { playbook: repair.yml, inputs: { node: node003 } }
  answers:
    - { command: kubectl drain node003 * }
  expect: { healthy: [node001, node002], changes: [Drain node003, Shut down node003] }

- name: drains nothing if the cluster cannot spare the member
  given: { members: 2 }
  run: { playbook: repair.yml, inputs: { node: node002 } }
  expect: { message: cannot spare, changes: [] }

- name: starts the member before the node takes pods again
  given: { faults: [stopped: node003] }
  run: { playbook: repair.yml, inputs: { node: node003, repaired: true } }
  answers:
    - { command: kubectl uncordon node003 }
  expect: { healthy: [node001, node002, node003], changes: [Start etcd on node003, Let node003 take pods again] }
