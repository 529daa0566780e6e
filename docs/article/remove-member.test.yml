- name: removes the leader, wherever the run is killed
  given: { members: [2, 3] }
  run: { playbook: remove-member.yml, inputs: { node: node001 } }
  expect: { changes: [5.1 Take node001 out of the overlays], idempotent: true }
  repeat: [kill]

- name: removes a member whose node is off
  given: { faults: [{ node-off: node003 }] }
  run: { playbook: remove-member.yml, inputs: { node: node003 } }
  expect: { voters: [node001, node002], healthy: [node001, node002] }

- name: keeps a healthy voter while another one is down
  given: { faults: [{ stopped: node003 }] }
  run: { playbook: remove-member.yml, inputs: { node: node002 } }
  expect: { outcome: refused, voters: [node001, node002, node003], changes: [] }
