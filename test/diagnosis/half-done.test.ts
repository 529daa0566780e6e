import { expect, test } from 'vitest';
import { choicesToUndo, findHalfDone } from '../../src/core/survey/half-done.ts';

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

const learner = { id: 'd4', name: 'node004', peerUrl: 'https://10.141.0.4:2380', role: 'learner' };
const addition = change({ kind: 'membership', change: 'add-learner', member: { ...learner, id: undefined } });

test.each([
  ['has only added a learner', [addition], [learner], 'To take its changes back instead', undefined],
  ['has removed a member', [removal, addition], [learner], 'To give up on node004 instead', 'etcd3 stays removed'],
  ['has failed to remove it', [removal, addition], [member, learner], 'To take its changes back instead', undefined],
  ['cannot read the member that it added', [addition, stop], undefined, 'To give up instead', 'node004 stays a member'],
])('a command is called a way back only if it restores the members: the run %s', (_, changes, members, ...expected) => {
  const [{ purpose, cost }] = choicesToUndo(findHalfDone(changes, members && { members }, locator));
  expect([purpose, cost]).toEqual(expected);
});

const voter = { ...learner, role: 'voter' };
const takesRole = hosts => ({
  ...change({ kind: 'service', effect: 'stop', hosts }),
  module: 'cmsh_overlay',
  keepsVoters: true,
});

test.each([
  ['the run has changed nothing else', [addition], ['remove-member']],
  ['a voter that was down has lost its role', [addition, takesRole(['node003'])], []],
  ['a node without a member has lost its role', [addition, takesRole(['node005'])], ['remove-member']],
  ['its own node had an old role', [takesRole(['node004']), { ...addition, starts: ['node004'] }], ['remove-member']],
])('the removal of an added voter is offered only if the cluster can do without it: %s', (_, changes, playbooks) => {
  expect(findHalfDone(changes, { members: [member, voter] }, locator).map(({ playbook }) => playbook)).toEqual(
    playbooks,
  );
});

const mark = {
  module: 'cmsh_device',
  on: 'head',
  changes: [{ what: 'node004: datanode', before: 'no', after: 'yes' }],
  starts: [],
  risks: [],
};

test.each([
  ['has set it', [mark, addition], { id: 'd4', unmark: 'true' }],
  ['has found it', [addition], { id: 'd4' }],
])('the way back takes the mark of a data node off only if it is its own: the run %s', (_, changes, inputs) => {
  expect(findHalfDone(changes, { members: [member, learner] }, locator)).toMatchObject([{ inputs }]);
});

test('a mark that no step takes off is said to stay', () => {
  const [{ cost }] = choicesToUndo(findHalfDone([mark, stop], { members: [{ ...member, health: 'down' }] }, locator));
  expect(cost).toBe('node004 stays a data node');
});

test('a removal that the guard would refuse beside a voter that is down says so', () => {
  const members = [
    { ...member, health: 'unhealthy' },
    { ...voter, health: 'healthy' },
  ];
  expect(choicesToUndo(findHalfDone([addition], { members }, locator))[0].cost).toBe('needs node003 back first');
});

test('a start on a node that is off says that the node has to be back first', () => {
  const steps = findHalfDone([stop], { members: [{ ...member, health: 'unhealthy' }] }, locator);
  expect(choicesToUndo(steps, true, ['node003'])[0].cost).toBe('needs node003 back first');
  expect(choicesToUndo(steps, true, ['node002'])[0].cost).toBeUndefined();
});
