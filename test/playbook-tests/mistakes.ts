// Playbooks with a typical mistake. Each is written once in its corrected form, with the edit that makes it wrong.
export interface Mistake {
  readonly name: string;
  readonly playbook: string;
  readonly edit: readonly [right: string, wrong: string];
  /** The test without its name. It runs site.yml. */
  readonly test: string;
  readonly failure: RegExp;
}

const WAIT = '    - { name: Wait, etcd_health: {} }\n';
const HAND_OVER = '    - { name: Hand over, etcd_move_leader: { away_from: "{{ inventory_hostname }}" } }\n';
const RUN = 'run: { playbook: site.yml }';
const SYSTEMD = 'given: { platform: systemd }';

export const mistakes: readonly Mistake[] = [
  {
    // quorate itself waits after a restart that it can see, so this one is hidden in a script.
    name: 'no wait between restarts',
    playbook: `- hosts: headnode
  tasks:
    - { name: Restart the first, command: restart-member node002 }
${WAIT}    - { name: Restart the second, command: restart-member node003 }
${WAIT}`,
    edit: [WAIT, ''],
    test: `${SYSTEMD}\n${RUN}
answers:
  - { command: restart-member node002, does: ssh node002 systemctl restart --no-block etcd }
  - { command: restart-member node003, does: ssh node003 systemctl restart --no-block etcd }`,
    failure: /the quorum was lost during “Restart the second”/,
  },
  {
    name: 'a promotion without a wait',
    playbook: `- hosts: headnode
  vars: { member: { peer_url: "https://10.141.0.4:2380" } }
  tasks:
    - { name: Issue certificates, etcd_issue_certificates: {}, delegate_to: node004 }
    - { name: Add, etcdctl_member: { name: node004, peer_url: "{{ member.peer_url }}", state: learner } }
    - { name: Start, etcd_unit: { joins: true, started: true }, delegate_to: node004 }
    - { name: Wait, wait_for_learner: { peer_url: "{{ member.peer_url }}" } }
    - { name: Promote, etcdctl_member: { peer_url: "{{ member.peer_url }}", state: voter } }
`,
    edit: ['    - { name: Wait, wait_for_learner: { peer_url: "{{ member.peer_url }}" } }\n', ''],
    test: `given: { platform: systemd, spare: 1 }\n${RUN}\nexpect: { voters: [node001, node002, node003, node004] }`,
    failure: /the run was refused \(.*\) at “Promote”/,
  },
  {
    name: 'a step that is not safe to repeat',
    playbook: `- hosts: headnode
  tasks:
    - { name: Open a ticket, command: open-ticket etcd }
`,
    edit: ['open-ticket etcd', '{ cmd: open-ticket etcd, repeatable: true }'],
    test: `${RUN}\nanswers: [{ command: open-ticket etcd, times: 1 }]\nrepeat: [kill]`,
    failure:
      /when the run is killed in the middle of “Open a ticket”.*\n.*ran on headnode more often than `times` allows/,
  },
  {
    name: 'a restart in every run, instead of a handler',
    playbook: `- hosts: node002
  tasks:
    - { name: Write, copy: { dest: /etc/etcd.extra, content: "GOGC=50" }, register: written }
    - { name: Restart, systemd_service: { name: etcd, state: restarted }, when: written is changed }
${WAIT}`,
    edit: [', when: written is changed', ''],
    test: `${SYSTEMD}\n${RUN}\nexpect: { idempotent: true }`,
    failure: /not idempotent; the second run changed:\n +Restart on node002/,
  },
  {
    name: 'a script that restarts all members at once',
    playbook: `- hosts: headnode
  tasks:
    - { name: Restart, command: "restart-members {{ item }}", loop: [node001, node002, node003] }
`,
    edit: ['"restart-members {{ item }}", loop: [node001, node002, node003]', 'restart-members all'],
    test: `${SYSTEMD}\n${RUN}
answers:
  - command: restart-members all
    does: ssh node001 systemctl restart --no-block etcd; ssh node002 systemctl restart --no-block etcd
  - { command: restart-members node001, does: ssh node001 systemctl restart etcd }
  - { command: restart-members node002, does: ssh node002 systemctl restart etcd }
  - { command: restart-members node003, does: ssh node003 systemctl restart etcd }`,
    failure: /the quorum was lost during “Restart” on localhost/,
  },
  {
    name: 'no check of the health right before a script stops a member',
    playbook: `- hosts: headnode
  tasks:
    - { name: Check, etcd_health: { timeout: 10 } }
    - { name: Service the node, command: service-node node002 }
`,
    edit: ['    - { name: Check, etcd_health: { timeout: 10 } }\n', ''],
    test: `given: { platform: systemd, faults: [node-off: node003] }\n${RUN}
answers: [{ command: service-node node002, does: ssh node002 systemctl restart etcd }]
expect: { outcome: failed, changes: [] }`,
    failure: /the quorum was lost during “Service the node”/,
  },
  {
    name: 'the leader is stopped without a handover',
    playbook: `- hosts: node001
  tasks:
${HAND_OVER}    - { name: Stop, systemd_service: { name: etcd, state: stopped } }
    - { name: Start, systemd_service: { name: etcd, state: started } }
${WAIT}`,
    edit: [HAND_OVER, ''],
    test: `${SYSTEMD}\n${RUN}`,
    failure: /the run was refused \(leader\) at “Stop”/,
  },
  {
    name: 'a member stays stopped after an error',
    playbook: `- hosts: node002
  tasks:
    - block:
        - { name: Stop, systemd_service: { name: etcd, state: stopped } }
        - { name: Check the disk, command: check-disk }
      always:
        - { name: Start, systemd_service: { name: etcd, state: started } }
`,
    edit: ['      always:\n', ''],
    test: `${SYSTEMD}\n${RUN}
answers: [{ command: check-disk, rc: 1 }]
expect: { task: Check the disk, healthy: [node001, node002, node003] }`,
    failure: /expects the healthy voters node001, node002, node003, but they are node001, node003/,
  },
  {
    name: 'the snapshot comes after the change',
    playbook: `- hosts: headnode
  tasks:
    - { name: Snapshot, etcd_snapshot: { directory: /var/backups/etcd } }
    - { name: Compact, etcd_compact: { history: 0 } }
`,
    edit: [
      '    - { name: Snapshot, etcd_snapshot: { directory: /var/backups/etcd } }\n    - { name: Compact, etcd_compact: { history: 0 } }\n',
      '    - { name: Compact, etcd_compact: { history: 0 } }\n    - { name: Snapshot, etcd_snapshot: { directory: /var/backups/etcd } }\n',
    ],
    test: `given: { platform: systemd, faults: [old-revisions] }\n${RUN}\nexpect: { changes: [Snapshot, Compact] }`,
    failure: /the test expects the change “Compact” after “Snapshot”/,
  },
  {
    name: 'a clean-up that deletes too much',
    playbook: `- hosts: node001
  environment: { ETCDCTL_ENDPOINTS: "https://10.141.0.1:2379" }
  tasks:
    - { name: Clean up, command: etcdctl del --prefix /registry/events/ }
`,
    edit: ['/registry/events/', '/registry/'],
    test: `${SYSTEMD}\n${RUN}`,
    failure: /5 acknowledged writes were lost/,
  },
];
