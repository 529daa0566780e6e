import { expect, test } from 'vitest';
import { describeNode, NODE_TABLE, type NodeFacts, rowOf } from '../../../src/etcd/model/node-table.ts';

const ROLES = ['members', 'learners', 'trial', 'other', 'none', 'unknown'] as const;
const OPTIONS = ['joins', 'founds', 'differ', 'unknown'] as const;
const ENTRIES = ['none', 'added-learner', 'added-voter', 'learner', 'voter', 'unknown'] as const;
const URLS = ['fits', 'alias', 'wrong'] as const;
const DATA = ['none', 'own', 'removed', 'foreign', 'unknown'] as const;
const PROCESSES = ['runs', 'stopped', 'unknown'] as const;

const states: readonly NodeFacts[] = ROLES.flatMap(role =>
  OPTIONS.flatMap(options =>
    ENTRIES.flatMap(entry =>
      DATA.flatMap(data =>
        PROCESSES.flatMap(process => URLS.map(peerUrl => ({ role, options, entry, peerUrl, data, process }))),
      ),
    ),
  ),
);

const breaking = (holds: (facts: NodeFacts) => boolean): readonly NodeFacts[] => states.filter(facts => !holds(facts));

test('every row applies to some state, and only an unknown entry makes a state unknown', () => {
  expect(new Set(states.map(facts => rowOf(facts).name))).toEqual(new Set(NODE_TABLE.map(({ name }) => name)));
  expect(breaking(facts => (rowOf(facts).name === 'unknown') === (facts.entry === 'unknown'))).toEqual([]);
});

test("a voter is not finished without a role, or in the learners' or the trial overlay", () => {
  const isTransient = ({ role }: NodeFacts): boolean => ['none', 'learners', 'trial'].includes(role);
  const needsRole = (facts: NodeFacts): boolean => rowOf(facts).toVoter.includes('give-role');
  expect(breaking(facts => facts.entry !== 'voter' || !isTransient(facts) || needsRole(facts))).toEqual([]);
});

test('the table of node states never starts a member on the data of another member or cluster', () => {
  const keepsOldData = (facts: NodeFacts): boolean => {
    const { toVoter, withoutQuorum = toVoter } = rowOf(facts);
    const hasOldData = facts.data === 'removed' || facts.data === 'foreign';
    return hasOldData && [toVoter, withoutQuorum].some(steps => steps.length > 0 && !steps.includes('set-data-aside'));
  };
  expect(breaking(facts => !keepsOldData(facts))).toEqual([]);
});

test('the table of node states moves data aside only after it has stopped a running etcd', () => {
  const movesOpenData = (facts: NodeFacts): boolean =>
    [rowOf(facts).toVoter, rowOf(facts).toFree].some(
      steps => steps.includes('set-data-aside') && !steps.slice(0, steps.indexOf('set-data-aside')).includes('stop'),
    );
  expect(breaking(facts => facts.process !== 'runs' || !movesOpenData(facts))).toEqual([]);
});

test('a voter whose data could not be read keeps its entry', () => {
  const isUnread = ({ entry, data }: NodeFacts): boolean => entry === 'voter' && data === 'unknown';
  expect(breaking(facts => !isUnread(facts) || !rowOf(facts).toVoter.includes('remove-entry'))).toEqual([]);
});

test('the article is cited only on request', () => {
  const row = NODE_TABLE.find(({ article }) => article !== undefined);
  expect([true, false].map(cites => describeNode('node001', row, cites).includes(row.article))).toEqual([true, false]);
});
