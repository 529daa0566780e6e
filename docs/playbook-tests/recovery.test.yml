# Backups and restores of a member, and the way back after a lost quorum.
- name: backup-member refuses the only voter
  given: { platform: all, members: 1 }
  run: { playbook: backup-member, inputs: { node: node001 } }
  expect: { message: node001 is the only voter, changes: [], idempotent: true }

- name: backup-member leaves one of three stopped
  given: { platform: all }
  run: { playbook: backup-member, inputs: { node: node003 } }
  expect: { healthy: [node001, node002], idempotent: true }

- name: backup-member leaves the leader of five stopped
  given: { platform: all, members: 5 }
  run: { playbook: backup-member, inputs: { node: node001 } }
  expect: { healthy: [node002, node003, node004, node005], idempotent: true }

- name: restore-member leaves a healthy member alone
  given: { platform: all, members: 1 }
  run: { playbook: restore-member, inputs: { node: node001 } }
  expect: { changes: [], idempotent: true }

- name: restore-member puts the copy back
  given: { platform: all, members: [3, 5], faults: [backed-up: node003, deleted-data: node003] }
  run: { playbook: restore-member, inputs: { node: node003 }, allow: [voters-down] }
  expect: { quorum: interrupted, idempotent: true }

- name: snapshot-without-quorum saves the data of the survivor
  given: { platform: all, faults: [node-off: [node002, node003]] }
  run: { playbook: snapshot-without-quorum, inputs: { node: node001 } }
  expect: { healthy: [], quorum: lost }

- name: snapshot-without-quorum of local processes
  given: { platform: local, faults: [stopped: [node002, node003]] }
  run: { playbook: snapshot-without-quorum, inputs: { node: node001 } }
  expect: { healthy: [], quorum: lost }

- name: restore-cluster after the loss of a node and a disk
  given: { platform: [bcm, systemd], spare: 1, faults: [snapshot, node-off: node003, empty-disk: node002] }
  run:
    playbook: restore-cluster
    inputs: { nodes: [node001, node002, node004], lost: [node003], snapshot: "{{ given.snapshot }}" }
    allow: [quorum-lost, unseen, newer-data]
  expect: { voters: [node001, node002, node004] }

- name: restore-cluster of local processes
  given: { platform: local, spare: 1, faults: [snapshot, stopped: node003, empty-disk: node002] }
  run:
    playbook: restore-cluster
    inputs: { nodes: [node001, node002, node004], lost: [node003], snapshot: "{{ given.snapshot }}" }
    allow: [quorum-lost, unseen, newer-data]
  expect: { voters: [node001, node002, node004] }

- name: restore-cluster with two nodes cut off
  given: { platform: all, faults: [snapshot, cut-off: [node002, node003]] }
  run:
    playbook: restore-cluster
    inputs: { nodes: [node001], lost: [node002, node003], snapshot: "{{ given.snapshot }}" }
    allow: [quorum-lost, unseen]
  expect: { voters: [node001] }

- name: restore-cluster despite a quorum
  given: { platform: all, faults: [snapshot] }
  run:
    playbook: restore-cluster
    inputs: { nodes: [node001, node002, node003], despite_quorum: true, snapshot: "{{ given.snapshot }}" }
    allow: [quorum-lost, unseen, newer-data]
  expect: { healthy: [node001, node002, node003], quorum: interrupted, keeps_writes: false }

- name: restore-cluster onto new nodes, with etcd 3.6
  given: { platform: [bcm, systemd], spare: 2, etcd: 3.6.14, faults: [snapshot, node-off: [node002, node003]] }
  run:
    playbook: restore-cluster
    inputs: { nodes: [node001, node004, node005], lost: [node002, node003], snapshot: "{{ given.snapshot }}" }
    allow: [quorum-lost, unseen]
  expect: { voters: [node001, node004, node005] }

- name: restore-cluster onto its own control planes
  given: { platform: kubeadm, faults: [snapshot, damaged-database: [node002, node003]] }
  run:
    playbook: restore-cluster
    inputs: { nodes: [node001, node002, node003], snapshot: "{{ given.snapshot }}" }
    allow: [quorum-lost, unseen, newer-data]
  expect: { healthy: [node001, node002, node003] }

- name: restore-keys puts a deleted key back
  given: { platform: all, faults: [old-revisions, snapshot, deleted-key] }
  run: { playbook: restore-keys, inputs: { prefix: key, snapshot: "{{ given.snapshot }}" } }
  expect: { changes: [Put the keys back], idempotent: true }

- name: start-cluster starts the members with the data that they have
  given: { platform: all, faults: [retired: [node001, node002, node003]] }
  run: { playbook: start-cluster, inputs: { nodes: [node001, node002, node003] } }
  expect: { healthy: [node001, node002, node003], idempotent: true }

- name: protect-data protects a node that has lost its role
  given: { faults: [retired: [node003]] }
  run: { playbook: protect-data, inputs: { nodes: [node003] } }
  expect: { healthy: [node001, node002], idempotent: true }

- name: stop-old-members stops and saves a member that was removed
  given: { platform: all, faults: [old-revisions, removed: node003] }
  run: { playbook: stop-old-members, inputs: { nodes: [node003] } }
  expect: { voters: [node001, node002], idempotent: true }
