// Compares a run, and the cluster after it, with `expect`.

import { matchesStars } from '../core/ansible/wildcards.ts';
import { exit } from '../core/commands/exit-codes.ts';
import type { StampedEvent, Where } from '../core/event.ts';
import { refusalsOf } from '../core/guard.ts';
import { risks as RISKS } from '../core/risk-names.ts';
import { membersAt, serves } from '../stage/by-hand.ts';
import { changedTasks } from '../stage/changes.ts';
import type { Stage, StageRun } from '../stage/stage.ts';
import type { Problem } from './problem.ts';
import type { Expectations } from './schema.ts';

export function outcomeOf({ exitCode }: StageRun): string {
  if (exitCode === exit.usage) return 'invalid';
  return Object.entries(exit).find(([, code]) => code === exitCode)?.[0] ?? 'defect';
}

const listed = (names: readonly string[]): string => names.join(', ') || 'none';

function expectedOutcome({ outcome, risk, task, message }: Expectations): string {
  if (outcome !== undefined) return outcome;
  if (risk !== undefined) return 'refused';
  return (task ?? message) === undefined ? 'done' : 'failed';
}

/** Returns the changes that a guard refused, in either the dry run or the real run. */
function refusedChanges(events: readonly StampedEvent[]): readonly { name: string; risks: readonly string[] }[] {
  const judged = events.flatMap(event => {
    if (event.type === 'planned-changes') return event.steps.map(({ name, verdict }) => ({ name, verdict }));
    return event.type === 'judged' ? [{ name: event.where.name, verdict: event.verdict }] : [];
  });
  return judged
    .filter(({ verdict }) => verdict.kind === 'refused')
    .map(({ name, verdict }) => ({ name, risks: refusalsOf(verdict).map(refusal => refusal.name) }));
}

function stoppedAt(run: StageRun): string | undefined {
  const ended = run.events.findLast(event => event.type === 'ended' && /failed|unreachable/.test(event.status));
  if (ended?.type === 'ended') return ended.where.name;
  if (outcomeOf(run) === 'refused') return refusedChanges(run.events)[0]?.name;
  return undefined;
}

/**
 * Returns the names of the refused risks. It also searches the output, because a refusal without a verdict names its
 * risk only there.
 */
function risksOf({ events, said }: StageRun): readonly string[] {
  const advised = [...said.matchAll(/(?:--allow |quorate doc |\((?=[a-z-]+\)))([a-z,-]+)/g)]
    .flatMap(([, names = '']) => names.split(','))
    .filter(name => Object.hasOwn(RISKS, name));
  return [...new Set([...refusedChanges(events).flatMap(({ risks }) => risks), ...advised])];
}

/** Describes how a run has ended, as the rest of a sentence that begins with "the run". */
export function describeEnd(run: StageRun): string {
  const outcome = outcomeOf(run);
  if (outcome === 'done') return 'was done';
  const task = stoppedAt(run);
  const risks = risksOf(run);
  const phrases: Readonly<Record<string, string>> = {
    failed: 'failed',
    refused: risks.length > 0 ? `was refused (${risks.join(', ')})` : 'was refused',
    unreachable: 'could not reach a host',
    locked: 'found the cluster locked',
    interrupted: 'was interrupted',
    invalid: 'did not start, because the playbook or its inputs are invalid',
  };
  const place = run.events.findLast(event => event.type === 'run-ended')?.error?.place;
  const at = [task && ` at “${task}”`, place && ` (${place})`].filter(Boolean).join('');
  return `${phrases[outcome] ?? 'ended with an internal error of quorate'}${at}:\n${run.said.trim()}`;
}

export function checkEnd(expect: Expectations, run: StageRun): readonly Problem[] {
  const { risk, task, message } = expect;
  const outcome = expectedOutcome(expect);
  const unmet = [
    [outcomeOf(run) === outcome, `the outcome ${outcome}`],
    [risk === undefined || risksOf(run).includes(risk), `the risk ${risk}`],
    [task === undefined || matchesStars(task, stoppedAt(run) ?? ''), `a stop at “${task}”`],
    [message === undefined || matchesStars(`*${message}*`, run.said), `an error with “${message}”`],
  ].find(([holds]) => !holds);
  return unmet ? [{ message: `the test expects ${unmet[1]}, but the run ${describeEnd(run)}` }] : [];
}

const changeLines = ({ events }: StageRun): string =>
  changedTasks(events)
    .map(({ name, on }) => `${name} on ${on}`)
    .join('\n');

export function checkChanges({ changes: expected }: Expectations, run: StageRun): readonly Problem[] {
  if (expected === undefined) return [];
  const made = changedTasks(run.events);
  const hint = made.length === 0 ? 'the run changed nothing' : `the changes were:\n${changeLines(run)}`;
  if (expected.length === 0 && made.length > 0) return [{ message: 'the test expects no change', hint }];
  const message = missingChange(expected, made);
  return message === undefined ? [] : [{ message, hint }];
}

function missingChange(expected: readonly string[], made: readonly Where[]): string | undefined {
  let next = 0;
  for (const [i, pattern] of expected.entries()) {
    const found = made.findIndex(
      ({ name, on }, at) => at >= next && (matchesStars(pattern, name) || matchesStars(pattern, `${name} on ${on}`)),
    );
    const after = i === 0 ? '' : ` after “${expected[i - 1]}”`;
    if (found < 0) return `the test expects the change “${pattern}”${after}`;
    next = found + 1;
  }
  return undefined;
}

export function checkSecondRun(first: StageRun, second: StageRun): readonly Problem[] {
  if (second.exitCode !== first.exitCode) return [{ message: `the second run ${describeEnd(second)}` }];
  if (second.changes.length === 0) return [];
  return [{ message: `the playbook is not idempotent; the second run changed:\n${changeLines(second)}` }];
}

/**
 * Compares the members with the test's expectations. It queries them with plain etcdctl, and never relies on what
 * quorate reports.
 */
export async function checkMembers(
  expect: Expectations,
  stage: Stage,
  nodes: readonly string[],
): Promise<readonly Problem[]> {
  if (!expect.voters && !expect.learners && !expect.healthy) return [];
  const answers = await Promise.all(nodes.map(node => serves(stage, node)));
  const healthy = nodes.filter((_, i) => answers[i]);
  const [asked] = healthy;
  if (asked === undefined && (expect.voters || expect.learners))
    return [{ message: 'no member serves after the run, so the members cannot be listed' }];
  const members = asked === undefined ? [] : await membersAt(stage, asked);
  const found = {
    voters: members.filter(({ isLearner }) => !isLearner).map(({ node }) => node),
    learners: members.filter(({ isLearner }) => isLearner).map(({ node }) => node),
    healthy,
  };
  return (['voters', 'learners', 'healthy'] as const).flatMap(key => {
    const [expected, actual] = [expect[key]?.toSorted(), found[key].toSorted()];
    if (!expected || expected.join() === actual.join()) return [];
    const what = key === 'healthy' ? 'healthy voters' : key;
    return [{ message: `the test expects the ${what} ${listed(expected)}, but they are ${listed(actual)}` }];
  });
}
