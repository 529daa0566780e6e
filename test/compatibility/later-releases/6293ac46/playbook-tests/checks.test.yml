# Checks, snapshots and their schedule.
- name: preflight changes nothing
  given: { platform: [bcm, systemd, kubeadm, local], members: [1, 3, 5] }
  run: { playbook: preflight }
  expect: { changes: [], idempotent: true }

- name: verify changes nothing
  given: { platform: all, members: [1, 3, 5] }
  run: { playbook: verify }
  expect: { changes: [], idempotent: true }

- name: snapshot saves the data of the members
  given: { platform: all, members: [1, 3, 5] }
  run: { playbook: snapshot, inputs: { keep: 1 } }
  expect: { changes: ["*snapshot*"] }

- name: test-restore leaves the cluster alone
  given: { platform: all, members: [1, 3, 5], faults: [snapshot] }
  run: { playbook: test-restore, inputs: { snapshot: "{{ given.snapshot }}" } }
  expect: { changes: [], idempotent: true }

- name: schedule-snapshots starts a timer and takes the first snapshot
  given: { platform: [bcm, systemd, kubeadm], members: [1, 3, 5] }
  run: { playbook: schedule-snapshots }
  expect: { changes: [Start the timer, Take a snapshot], idempotent: true }
