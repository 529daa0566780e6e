- name: stops the leader and copies its data, wherever the run is killed
  run: { playbook: backup-and-restore.yml, inputs: { node: node001, step: backup } }
  expect:
    voters: [node001, node002, node003]
    healthy: [node002, node003]
    changes: [7.1 Take node001 out of the overlay, 7.1 Copy the data of node001]
    idempotent: true
  repeat: [kill]

- name: brings the member back, wherever the run is killed
  given: { faults: [{ backed-up: node003 }] }
  run: { playbook: backup-and-restore.yml, inputs: { node: node003, step: restore }, allow: [voters-down] }
  expect: { healthy: [node001, node002, node003], quorum: interrupted, idempotent: true }
  repeat: [kill]

- name: does not restart the other voters without an --allow
  given: { faults: [{ backed-up: node003 }] }
  run: { playbook: backup-and-restore.yml, inputs: { node: node003, step: restore } }
  expect: { risk: voters-down, healthy: [node001, node002] }
