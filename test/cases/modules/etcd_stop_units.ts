import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const shown = (state: string, file: string) => ({ stdout: `ActiveState=${state}\nUnitFileState=${file}\n` });
const host = (state: string, file: string) => ({
  answers: {
    'systemctl show --property=ActiveState,UnitFileState -- etcd': {
      ...shown(state, file),
      later: [shown('inactive', 'disabled')],
    },
    'systemctl disable -- etcd': '',
    'systemctl stop -- etcd': '',
  },
});
const stopped = (node: string) => ({ what: `etcd on ${node}`, before: 'active', after: 'stopped' });
const disabled = (node: string) => ({ what: `etcd on ${node}: start at boot`, before: 'enabled', after: 'disabled' });

export const cases: readonly ModuleCase[] = [
  {
    name: 'declares one risk for all running members, and stops the leader last',
    params: { nodes: ['node001', 'node002', 'node003'], last: ['node001'] },
    hosts: {
      node001: host('active', 'enabled'),
      node002: host('activating', 'static'),
      node003: host('failed', 'enabled'),
    },
    expect: {
      changes: [stopped('node001'), disabled('node001'), stopped('node002'), disabled('node003')],
      risks: [{ kind: 'service', effect: 'stop', hosts: ['node001', 'node002'], together: true, access: {} }],
      runs: [
        'node002: systemctl stop -- etcd',
        'node003: systemctl disable -- etcd',
        'node001: systemctl disable -- etcd',
        'node001: systemctl stop -- etcd',
      ],
    },
  },
  {
    name: 'changes nothing if the unit is stopped and disabled already',
    params: { nodes: ['node001'] },
    hosts: { node001: host('inactive', 'disabled') },
    expect: { changes: 'same' },
  },
];
