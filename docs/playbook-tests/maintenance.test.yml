# Routine changes, which keep the members as they are. Restarting the only member interrupts the quorum.
- name: move-leader needs a second voter
  given: { platform: all, members: 1 }
  run: { playbook: move-leader, inputs: { away_from: node001 } }
  expect: { message: no healthy voter except, changes: [], idempotent: true }

- name: move-leader hands the leadership over
  given: { platform: all, members: [3, 5] }
  run: { playbook: move-leader, inputs: { away_from: "{{ given.leader }}" } }
  expect: { idempotent: true }

- name: start-member starts a stopped member
  given: { platform: all, members: [3, 5], faults: [stopped: node003] }
  run: { playbook: start-member, inputs: { node: [node003] } }
  expect: { idempotent: true }

- name: update-peer-url corrects the only member
  given: { platform: all, members: 1, faults: [wrong-peer-url: node001] }
  run: { playbook: update-peer-url, inputs: { node: node001 } }
  expect: { idempotent: true }

- name: update-peer-url corrects one of several
  given: { platform: all, members: [3, 5], faults: [wrong-peer-url: node003] }
  run: { playbook: update-peer-url, inputs: { node: node003 } }
  expect: { idempotent: true }

- name: renew-certificate replaces a bad certificate
  given: { platform: all, members: [3, 5], faults: [bad-certificate: node003] }
  run: { playbook: renew-certificate, inputs: { node: [node003] } }
  expect: { idempotent: true }

- name: defragment frees the unused pages
  given: { platform: all, members: [1, 3, 5], faults: [fragmented] }
  run: { playbook: defragment }
  expect: { idempotent: true }

- name: defragment under the alarm NOSPACE
  given: { platform: all, faults: [nospace-alarm] }
  run: { playbook: defragment }
  expect: { idempotent: true }

- name: compact deletes old revisions
  given: { platform: all, members: [1, 3, 5], faults: [old-revisions] }
  run: { playbook: compact, inputs: { revision: "{{ given.revision }}" } }
  expect: { idempotent: true }

- name: raise-quota changes every member
  given: { platform: all, members: [1, 3, 5] }
  run: { playbook: raise-quota, inputs: { gib: 4 } }
  expect: { quorum: interrupted, idempotent: true }

- name: rolling-restart of the only member
  given: { platform: all, members: 1 }
  run: { playbook: rolling-restart }
  expect: { quorum: interrupted }

- name: rolling-restart keeps the quorum
  given: { platform: all, members: [3, 5] }
  run: { playbook: rolling-restart }
  expect: { quorum: kept }

- name: rolling-restart with reboots
  given: { platform: [bcm, systemd, kubeadm] }
  run: { playbook: rolling-restart, inputs: { reboot: true } }
  expect: { healthy: [node001, node002, node003] }

- name: shut-down-member refuses the only voter
  given: { platform: [bcm, systemd, kubeadm], members: 1 }
  run: { playbook: shut-down-member, inputs: { node: node001 } }
  expect: { message: cannot spare, changes: [], idempotent: true }

- name: shut-down-member leaves one of three off
  given: { platform: [bcm, systemd, kubeadm] }
  run: { playbook: shut-down-member, inputs: { node: node001 } }
  expect: { healthy: [node002, node003], quorum: kept, idempotent: true }

- name: set-options of the only member
  given: { platform: all, members: 1 }
  run: { playbook: set-options, inputs: { options: { snapshot-count: 5000, max-wals: null } } }
  expect: { quorum: interrupted, idempotent: true }

- name: set-options keeps the quorum
  given: { platform: all, members: [3, 5] }
  run: { playbook: set-options, inputs: { options: { snapshot-count: 5000, max-wals: null } } }
  expect: { idempotent: true }

- name: rotate-authority of the only member
  given: { platform: [systemd, kubeadm], members: 1 }
  run: { playbook: rotate-authority }
  expect: { quorum: interrupted, idempotent: true }

- name: rotate-authority keeps the quorum
  given: { platform: [systemd, kubeadm], members: [3, 5] }
  run: { playbook: rotate-authority }
  expect: { idempotent: true }

- name: restart-api-server restarts one that hangs
  given: { platform: all, members: [1, 3, 5], faults: [api-server-hangs] }
  run: { playbook: restart-api-server }
  expect: { changes: [Restart the API server on *], idempotent: true }

- name: start-api-servers starts one that is stopped
  given: { platform: all, faults: [api-server-stopped] }
  run: { playbook: start-api-servers }
  expect: { idempotent: true }

- name: update-api-servers leaves correct lists alone
  given: { platform: bcm, members: [1, 3, 5] }
  run: { playbook: update-api-servers }
  expect: { changes: [], idempotent: true }

- name: update-etcd restarts the members with the installed version
  given: { platform: all, etcd: 3.4.23, faults: [newer-etcd-installed] }
  run: { playbook: update-etcd }
  expect: { idempotent: true }
