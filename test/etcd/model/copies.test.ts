// The rule that chooses among copies.
import { expect, test } from 'vitest';
import { chooseCopy } from '../../../src/etcd/model/copies/choose.ts';
import { type Copy, REVISION_BUMP, relationOf } from '../../../src/etcd/model/copies/relation.ts';
import { timeInName } from '../../../src/etcd/model/copies/time.ts';
import { COPY_CASES, type Facts } from '../../support/copy-cases.ts';

function copyOf([identity, clusterId, revision]: Facts, position: number, host = ''): Copy {
  return { path: `copy-${position}`, takenMs: position, identity, clusterId, revision, host };
}

/** Returns the position of the chosen copy, or undefined if the rule asks for a name. */
function chosenAmong(...facts: readonly Facts[]): number | undefined {
  const choice = chooseCopy(facts.map((one, position) => copyOf(one, position)).reverse());
  return 'doubt' in choice ? undefined : choice.ranked[0]?.takenMs;
}

test.each(COPY_CASES)(
  'of an earlier and a later copy of the data, if $name, quorate chooses: $chosen',
  ({ earlier, later, relation, chosen }) => {
    expect(relationOf(copyOf(earlier, 0), copyOf(later, 1))).toBe(relation);
    expect(chosenAmong(earlier, later)).toBe({ earlier: 0, later: 1, none: undefined }[chosen]);
  },
);

const RESTORED = REVISION_BUMP + 400;

test.each<[string, readonly Facts[], number | undefined]>([
  [
    'an emptied cluster stays small',
    [
      ['a', '1', 400],
      ['', '1', 5],
      ['', '1', 9],
    ],
    0,
  ],
  [
    'an emptied cluster has caught up',
    [
      ['', '1', 400],
      ['', '1', 5],
      ['', '1', 500],
    ],
    undefined,
  ],
  [
    'an emptied cluster has got its own identity',
    [
      ['a', '1', 400],
      ['', '1', 5],
      ['b', '1', 9],
    ],
    undefined,
  ],
  [
    'an emptied cluster has outgrown a restored one',
    [
      ['', '2', RESTORED],
      ['', '2', 5],
      ['', '2', 500],
    ],
    undefined,
  ],
  [
    'the data were restored after an empty start',
    [
      ['', '1', 400],
      ['', '1', 5],
      ['', '2', RESTORED],
    ],
    2,
  ],
  [
    'the old disk came back after an empty start',
    [
      ['a', '1', 400],
      ['', '1', 5],
      ['a', '1', 410],
    ],
    2,
  ],
  [
    'the same snapshot was restored twice',
    [
      ['', '1', 400],
      ['', '2', RESTORED + 50],
      ['', '3', RESTORED],
    ],
    2,
  ],
  [
    'a copy for staging runs beside the original',
    [
      ['a', '1', 400],
      ['a', '2', RESTORED],
      ['a', '1', 500],
    ],
    undefined,
  ],
  [
    'a lagging member has taken one of them',
    [
      ['', '1', 400],
      ['', '1', 390],
      ['', '1', 500],
    ],
    2,
  ],
])('if %s, the right copy is chosen or none', (_, facts, position) => {
  expect(chosenAmong(...facts)).toBe(position);
});

test('the choice among copies treats a lower revision on the same host as an empty start, and lists what it skipped', () => {
  expect(chooseCopy([copyOf(['', '1', 400], 0, 'node001'), copyOf(['', '1', 390], 1, 'node001')])).toMatchObject({
    ranked: [{ revision: 400 }],
    passedOver: expect.stringMatching(/copy-1 \(revision 390\).*started empty/),
  });
});

test.each([
  ['/b/etcd-kube-default-20261225231100', Date.UTC(2026, 11, 25, 23, 11)],
  ['offsite:etcd-etcd-20261225231100-cp-1.example.com.tar.gz.age', Date.UTC(2026, 11, 25, 23, 11)],
  ['/b/nightly.db', undefined],
])('timeInName parses the timestamp, if any, in %s', (path, takenMs) => {
  expect(timeInName(path)).toBe(takenMs);
});
