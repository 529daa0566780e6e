// Each refusal for the sake of the quorum tells the user what to do instead.
import { expect, test } from 'vitest';
import { type Risk, refusalsOf } from '../../../src/core/guard.ts';
import { added, judge, membership, type Scene, service, stopped } from './in-memory.ts';

const oneOfFiveDown: Scene = { cluster: { voters: 5 }, events: [stopped('node002')] };
const oneOfThreeDown: Scene = { events: [stopped('node002')] };

test.each<[string, Risk, Scene, string, RegExp]>([
  [
    'a restart of all voters may be what brings the missing one back',
    service('restart', 'node001 node002 node003'),
    oneOfThreeDown,
    'voters-down',
    /^bring etcd2 back first, or use `--allow voters-down`/,
  ],
  [
    'the restart of a single other voter cannot bring it back',
    service('restart', 'node003'),
    oneOfThreeDown,
    'voters-down',
    /^bring etcd2 back first: /,
  ],
  [
    'the missing voter may be removed before a learner is added',
    membership('add-learner', 'node004'),
    oneOfThreeDown,
    'voters-down',
    /or remove it before you add another/,
  ],
  [
    'the missing voter may be removed before a voter is added',
    membership('add-voter', 'node006'),
    oneOfFiveDown,
    'voters-down',
    /or remove it before you add another/,
  ],
  [
    'a learner is started before its promotion',
    membership('promote', 'node004'),
    { events: [added('node004')] },
    'learner-down',
    /^start etcd on the learner/,
  ],
  ['a stop needs the missing voter', service('stop', 'node003'), oneOfThreeDown, 'quorum-lost', /^bring etcd2 back/],
  [
    'a stop needs another voter if none is missing',
    service('stop', 'node002'),
    { cluster: { voters: 2 } },
    'quorum-lost',
    /^add or bring back a voter/,
  ],
  [
    'the last voter needs a successor',
    membership('remove', 'node001'),
    { cluster: { voters: 1 } },
    'last-voter',
    /^add another member/,
  ],
  [
    'a member of a serving cluster is replaced instead of restored',
    service('restore', 'node002'),
    oneOfThreeDown,
    'has-quorum',
    /quorate run replace-failed-member$/,
  ],
])('%s', async (_, risk, scene, name, advice) => {
  const { verdict } = (await judge(risk, scene)).value;
  expect(refusalsOf(verdict)).toContainEqual(expect.objectContaining({ name, next: expect.stringMatching(advice) }));
});
