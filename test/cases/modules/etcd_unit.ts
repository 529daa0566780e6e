import { installArgv } from '../../../src/host/install-file.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { UNIT_FILE } from '../../support/settings-printed.ts';
import { memberFlags, PROGRAM, systemdHost, unitText } from '../../support/systemd-host.ts';

const groups = { etcd: ['node001', 'node002'] };
const member = systemdHost(1, { flags: memberFlags(1) });
const startLine = (flags: readonly string[]): string => unitText(flags).split('\n')[1] ?? '';

const RELOAD = 'systemctl daemon-reload';
const START = 'systemctl start --no-block -- etcd';
const INSTALL = `${installArgv(UNIT_FILE, { mode: '644', owner: 'root:root' }).join(' ')} <<< ${unitText(memberFlags(2))}`;
const readOnly = systemdHost(2, { answers: { [INSTALL]: { code: 1, stderr: 'Read-only file system' } } });

export const cases: readonly ModuleCase[] = [
  {
    name: 'leaves the unit files of a running member unchanged',
    params: { started: true },
    hosts: { node001: member },
    expect: { changes: 'same', result: { name: 'node001', files: [UNIT_FILE] } },
  },
  {
    name: "a new host gets a member's unit with its own name, and its address in the same network; nothing is reloaded if that cannot be written",
    params: {},
    groups,
    hosts: { node002: readOnly, node001: member },
    expect: {
      changes: [
        { what: UNIT_FILE, after: 'as on node001, except' },
        { what: `- ${startLine(memberFlags(1))}` },
        { what: `+ ${startLine(memberFlags(2))}` },
      ],
      risks: [],
      runs: [`node002: ${INSTALL}`],
      failure: { code: 'command-failed', message: /Read-only file system/ },
    },
  },
  {
    name: 'the start of a stopped member is for the guards to judge',
    params: { started: true },
    hosts: {
      node001: systemdHost(1, { flags: memberFlags(1), state: 'inactive', answers: { [RELOAD]: '', [START]: '' } }),
    },
    expect: {
      changes: [{ what: 'etcd', before: 'inactive', after: 'started' }],
      risks: [{ kind: 'start', hosts: ['node001'] }],
      runs: [`node001: ${RELOAD}`, `node001: ${START}`],
    },
  },
  {
    name: 'fails if etcd is not installed on the new host',
    params: {},
    groups,
    hosts: { node002: systemdHost(2, { answers: { [`test -x ${PROGRAM}`]: { code: 1 } } }), node001: member },
    expect: { failure: { code: 'task-failed', message: /etcd is not installed on node002/, hint: /as on node001/ } },
  },
  {
    name: 'fails if the host has no address in the network of the members',
    params: {},
    groups,
    hosts: { node002: systemdHost(2, { answers: { 'hostname -I': '172.16.0.2\n' } }), node001: member },
    expect: { failure: { code: 'task-failed', message: /which address of node002/, hint: /etcd_address=/ } },
  },
  {
    name: 'fails if no other host has a unit to copy',
    params: {},
    groups,
    hosts: { node002: systemdHost(2), node001: systemdHost(1) },
    expect: { failure: { code: 'task-failed', message: /no host of the group etcd has a unit/ } },
  },
];
