# Adding, removing and replacing members. `quorum: interrupted` is there for BCM, which restarts all voters at once
# when a node joins its overlay.
- name: remove-member refuses the only voter
  given: { platform: all, members: 1 }
  run: { playbook: remove-member, inputs: { node: node001 } }
  expect: { message: node001 is the only voter, changes: [], idempotent: true }

- name: remove-member of three
  given: { platform: all }
  run: { playbook: remove-member, inputs: { node: node003 } }
  expect: { voters: [node001, node002], idempotent: true }

- name: remove-member of five
  given: { platform: all, members: 5 }
  run: { playbook: remove-member, inputs: { node: node002 } }
  expect: { voters: [node001, node003, node004, node005], idempotent: true }

- name: remove-member of the first node
  given: { platform: all }
  run: { playbook: remove-member, inputs: { node: node001 } }
  expect: { voters: [node002, node003], idempotent: true }

- name: remove-member of two
  given: { platform: all, members: 2 }
  run: { playbook: remove-member, inputs: { node: node002 } }
  expect: { voters: [node001], idempotent: true }

- name: add-member makes two of one if that is asked for
  given: { platform: all, members: 1, spare: 1 }
  run: { playbook: add-member, inputs: { node: node002, even: true } }
  expect: { voters: [node001, node002], quorum: interrupted, idempotent: true }

- name: add-member takes a node that still has old data
  given: { platform: all, members: [3, 5], faults: [removed: node003] }
  run: { playbook: add-member, inputs: { node: node003 } }
  expect:
    changes: [Move old data on node003 aside, Add node003 as a learner, Promote node003]
    quorum: interrupted
    idempotent: true

- name: cancel-add removes a learner that never started
  given: { platform: all, members: 1, spare: 1, faults: [unstarted-learner: node002] }
  run: { playbook: cancel-add, inputs: { node: node002 } }
  expect: { learners: [], idempotent: true }

- name: cancel-add removes a learner that runs
  given: { platform: all, spare: 1, faults: [learner: node004] }
  run: { playbook: cancel-add, inputs: { node: node004 } }
  expect: { learners: [], idempotent: true }

- name: cancel-add beside five voters
  given: { platform: all, members: 5, spare: 1, faults: [unstarted-learner: node006] }
  run: { playbook: cancel-add, inputs: { node: node006 } }
  expect: { learners: [], idempotent: true }

- name: extend-to-three makes three of one
  given: { platform: all, members: 1, spare: 2 }
  run: { playbook: extend-to-three, inputs: { nodes: [node001, node002, node003] } }
  expect: { voters: [node001, node002, node003], quorum: interrupted, idempotent: true }

- name: extend-to-three makes five of three
  given: { platform: all, spare: 2 }
  run: { playbook: extend-to-three, inputs: { nodes: [node001, node002, node003, node004, node005] } }
  expect: { voters: [node001, node002, node003, node004, node005], quorum: interrupted, idempotent: true }

- name: extend-to-three adds the one of five that is missing
  given: { platform: all, members: 5, faults: [removed: node004] }
  run: { playbook: extend-to-three, inputs: { nodes: [node001, node002, node003, node004, node005] } }
  expect: { voters: [node001, node002, node003, node004, node005], quorum: interrupted, idempotent: true }

- name: replace-failed-member refuses a healthy member
  given: { platform: all, members: 1 }
  run: { playbook: replace-failed-member, inputs: { node: node001 } }
  expect: { message: is healthy* there is nothing to replace, changes: [], idempotent: true }

- name: replace-failed-member after the loss of a disk
  given: { platform: all, faults: [empty-disk: node003] }
  run: { playbook: replace-failed-member, inputs: { node: node003 } }
  expect: { healthy: [node001, node002, node003], quorum: interrupted, idempotent: true }

- name: replace-failed-member of five, by another node
  given: { platform: all, members: 5, spare: 1, faults: [node-off: node005] }
  run: { playbook: replace-failed-member, inputs: { node: node005, replacement: node006 } }
  expect: { voters: [node001, node002, node003, node004, node006], quorum: interrupted, idempotent: true }

- name: replace-failed-member by another node, with etcd 3.5
  given: { platform: all, spare: 1, etcd: 3.5.16, faults: [cut-off: node003] }
  run: { playbook: replace-failed-member, inputs: { node: node003, replacement: node004 } }
  expect: { voters: [node001, node002, node004], quorum: interrupted, idempotent: true }

- name: migrate-member moves the only member
  given: { platform: all, members: 1, spare: 1 }
  run: { playbook: migrate-member, inputs: { from: node001, to: node002 } }
  expect: { voters: [node002], quorum: interrupted, idempotent: true }

- name: migrate-member moves the leader of three
  given: { platform: all, spare: 1 }
  run: { playbook: migrate-member, inputs: { from: node001, to: node004 } }
  expect: { voters: [node002, node003, node004], quorum: interrupted, idempotent: true }

- name: migrate-member moves one of five
  given: { platform: all, members: 5, spare: 1 }
  run: { playbook: migrate-member, inputs: { from: node004, to: node006 } }
  expect: { voters: [node001, node002, node003, node005, node006], quorum: interrupted, idempotent: true }

- name: replace-online-member refuses the only voter
  given: { platform: all, members: 1 }
  run: { playbook: replace-online-member, inputs: { node: node001 } }
  expect: { message: node001 is the only voter, changes: [], idempotent: true }

- name: replace-online-member reinstalls a node
  given: { platform: bcm, members: [3, 5] }
  run: { playbook: replace-online-member, inputs: { node: node003, boot: "{{ given.boot_id.node003 }}" } }
  expect: { quorum: interrupted, idempotent: true }

- name: replace-online-member by rsync
  given: { platform: bcm }
  run:
    playbook: replace-online-member
    inputs: { node: node003, way: rsync, boot: "{{ given.boot_id.node003 }}" }
    allow: [voters-down]
  expect: { quorum: interrupted, idempotent: true }
