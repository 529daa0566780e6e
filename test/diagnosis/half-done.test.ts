import { expect, test } from 'vitest';
import { findHalfDone } from '../../src/core/survey/half-done.ts';

const locator = { hostAt: address => ({ '10.141.0.3': 'node003' })[address], clusterCache: { memberHosts: new Map() } };
const member = { id: 'c3', name: 'etcd3', peerUrl: 'https://10.141.0.3:2380', role: 'voter' };
const change = risk => ({ module: 'command', on: 'node003', changes: [], starts: [], risks: [risk] });
const stop = change({ kind: 'service', effect: 'stop', hosts: ['node003'] });
const removal = change({ kind: 'membership', change: 'remove', member });

test.each([
  ['is down', [stop], { members: [{ ...member, health: 'unhealthy' }] }, ['start-member']],
  ['runs again', [stop], { members: [{ ...member, health: 'healthy' }] }, []],
  ['was removed by the run', [stop, removal], undefined, []],
  ['was removed by somebody else', [stop], { members: [] }, []],
])(
  'findHalfDone advises the right playbooks for a stopped member that is not named after its host, and %s',
  (_, changes, now, playbooks) => {
    expect(findHalfDone(changes, now, locator).map(({ playbook }) => playbook)).toEqual(playbooks);
  },
);
