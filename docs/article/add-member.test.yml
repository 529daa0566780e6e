- name: adds a third member, wherever the run is killed
  given: { members: 2, spare: 1 }
  run: { playbook: add-member.yml, inputs: { node: node003 } }
  expect:
    healthy: [node001, node002, node003]
    changes: [6.2 Add node003 as a learner, 6.3 Start node003*, 6.5 Move node003*, 6.4 Promote node003]
    quorum: interrupted
    idempotent: true
  repeat: [kill]

- name: changes nothing while a voter is down
  given: { members: 4, spare: 1, faults: [{ node-off: node004 }] }
  run: { playbook: add-member.yml, inputs: { node: node005 } }
  expect: { task: 1. Check that all voters are healthy*, changes: [] }
