// The patterns of the catalogue are for practice clusters, which few runs of the tests have. So they are also held to the
// recordings, where a reworded finding shows at once.
import { describe, expect, test } from 'vitest';
import { renderStatus } from '../../src/cli/status/status-report.ts';
import type { StatusReport } from '../../src/diagnosis/report.ts';
import { replayed } from '../diagnosis/recordings.ts';
import { catalogue } from './catalogue.ts';

/** The faults with a pattern for something that their recording does not have. */
const NOT_RECORDED = {
  says: [
    // It was recorded before etcd had started again.
    'the only member comes back with an empty disk',
  ],
  advice: [
    // A recording leaves out the commands and remedies that depend on the site.
    'a member with a key in the place of the lock',
    'a member stopped, on a node that no longer lets ssh in',
    // The pattern is for a later step, which `status` advises only after the first.
    'a member with a new disk, in an empty majority that started while the last member with the data was off',
    'a member that has started without its data disk, like another',
  ],
};

/**
 * Returns the ways in which the account of a repair can begin, in the form of `heal`: one step on each line, followed by
 * the reason for a repair by hand.
 */
function beginningsOf({ causes, plan, fallback, advice }: StatusReport): readonly string[] {
  const sequences = [
    causes.map(({ command, kind }) => command ?? `by hand: ${kind}`),
    plan.flatMap(({ command }) => command ?? []),
    fallback?.plan.flatMap(({ command }) => command ?? []) ?? [],
  ];
  const beginnings = sequences.flatMap(steps => steps.map((_, index) => steps.slice(0, index + 1).join('\n')));
  // A repair has no steps only if `status` advises no command.
  if (sequences.flat().every(step => step.startsWith('by hand: '))) beginnings.push('');
  return beginnings.flatMap(steps => [steps, `${steps}\n${advice.reason}`]);
}

/** Cuts a pattern before a second command, which a recording of the first state need not have. */
function untilSecondCommand({ source, flags }: RegExp): RegExp {
  const second = /(?<!\()\\n(?:\[\\s\\S\]\*|\.\*)?(?:quorate run|alarm disarm)/.exec(source);
  return new RegExp(source.slice(0, second?.index), flags);
}

const faults = Object.entries(catalogue);

describe('the recording of a fault', () => {
  const screens = faults.filter(([name, { says }]) => says && !NOT_RECORDED.says.includes(name));
  test.each(screens)('has the screen that the catalogue expects: %s', (name, { says }) => {
    expect(renderStatus(replayed(name).report)).toMatch(says);
  });

  const unlikeRepairs = ['a member stopped', 'a member over its quota'].map(name =>
    beginningsOf(replayed(name).report),
  );
  const advised = faults.filter(
    ([name, { advice, steps }]) => (advice ?? steps) && !NOT_RECORDED.advice.includes(name),
  );
  test.each(advised)('has the advice with which the catalogue expects the repair to begin: %s', (name, fault) => {
    const pattern = untilSecondCommand(fault.advice ?? fault.steps);
    expect(beginningsOf(replayed(name).report)).toContainEqual(expect.stringMatching(pattern));
    // A pattern that fits every repair would check nothing.
    const fits = (beginnings: readonly string[]): boolean => beginnings.some(steps => pattern.test(steps));
    expect(unlikeRepairs.every(fits)).toBe(false);
  });
});
