// Shortens a plan that would not fit on the screen above its question. Every change is still named.
import type { PlannedChange, Verdict } from '../../../core/guard.ts';
import { describeDestruction } from '../destruction.ts';
import { changeLine, oneLine, titleWithItem } from '../text/format.ts';
import { hostList } from '../text/host-ranges.ts';
import {
  distinctTitle,
  explain,
  firstMentions,
  hasRow,
  hasSeveralHosts,
  notesAt,
  type PlanRow,
  type PlanRows,
  permissionOf,
  type ShownPlan,
  shortLine,
} from './plan-rows.ts';

/** One step of a plan, or several that are shown as one. */
interface PlanEntry {
  /** The steps' numbers in the plan, which begin at 1. */
  readonly numbers: readonly number[];
  readonly step: PlannedChange;
  /** All steps of a fallback, which has a single line. */
  readonly fallback?: readonly PlannedChange[];
}

/** Returns one row for each fallback, and one for each task that has the same effect on all its hosts. */
export function condense(plan: ShownPlan): PlanRows {
  const { steps } = plan;
  const entries = entriesOf(steps);
  const namesHosts = hasSeveralHosts(steps);
  const isNews = firstMentions();
  const rows = entries.map(({ numbers, step, fallback }): PlanRow => {
    const number = rangeOf(numbers);
    const notes = numbers.flatMap(one => notesAt(plan, one)).filter(isNews);
    if (fallback) return { number, title: fallbackLine(fallback), remarks: [] };
    if (!hasRow(step)) return { number, title: shortLine(step, notes, plan), remarks: [] };
    const { verdict } = step;
    const place = [namesHosts ? step.host : [], isRolling(steps, numbers) ? 'one host after the other' : []].flat();
    const title = distinctTitle(steps, step) + (place.length > 0 ? ` (${place.join(', ')})` : '');
    // The row shows the fault tolerance, and the last lines have what is destroyed and what pauses writes.
    const isSaid = ['membership', 'service', 'leadership'].includes(verdict.risk.kind);
    const remarks = [...(isSaid ? permissionOf(step) : explain(step).filter(isNews)), ...notes];
    return { number, title, verdict, remarks: remarks.length > 0 ? [remarks.join('; ')] : [] };
  });
  return { rows, warnings: gravestEffects(steps, entries) };
}

/**
 * True if these steps stop one member each, and each member is back before the next one stops. They have one row only
 * if they leave the same number of healthy voters. A task that stops two at a time has further steps that leave fewer.
 */
function isRolling(steps: readonly PlannedChange[], numbers: readonly number[]): boolean {
  const own = steps.filter((_, at) => numbers.includes(at + 1));
  const stops = steps.filter(step => step.task === own[0]?.task && stopsOneVoter(step));
  return own.length > 1 && own.length === stops.length && own.every(stopsOneVoter);
}

function stopsOneVoter({ verdict: { risk, before, after } }: PlannedChange): boolean {
  const isStop = risk.kind === 'service' && risk.effect === 'stop';
  return isStop && before !== undefined && after?.healthy === before.healthy - 1;
}

function entriesOf(steps: readonly PlannedChange[]): readonly PlanEntry[] {
  const numbered = steps.map((step, at) => ({ step, number: at + 1 }));
  return [...Map.groupBy(numbered, ({ step, number }) => keyOf(step) ?? number).values()].flatMap(group => {
    const alike = group.map(({ step }) => step);
    const numbers = group.map(({ number }) => number);
    const [first] = alike;
    if (!first) return [];
    return first.onlyIf === undefined
      ? { numbers, step: merged(first, alike) }
      : { numbers, step: first, fallback: alike };
  });
}

function keyOf({ name, onlyIf, unjudged, verdict: { kind, risk, after } }: PlannedChange): string | undefined {
  if (onlyIf !== undefined) return onlyIf;
  if (risk.kind === 'membership') return undefined;
  const effect = risk.kind === 'service' ? [risk.effect, describeDestruction({ ...risk, hosts: [] })] : undefined;
  return JSON.stringify([name, kind, risk.kind, effect, after, unjudged?.changes.map(changeLine)]);
}

function merged(first: PlannedChange, alike: readonly PlannedChange[]): PlannedChange {
  if (alike.length === 1) return first;
  const all = (of: (step: PlannedChange) => readonly string[]): string[] => [...new Set(alike.flatMap(of))];
  const { unjudged, verdict } = first;
  const items = all(({ within }) => within);
  const hosts = all(({ verdict: { risk } }) => (risk.kind === 'service' ? risk.hosts : []));
  const reasons = all(step => [step.verdict.reason]);
  return {
    ...first,
    host: hostList(all(({ host }) => [host])),
    within: items.length > 0 ? [items.join(', ')] : [],
    ...(unjudged && { unjudged: { ...unjudged, on: all(step => step.unjudged?.on ?? []) } }),
    verdict: {
      ...verdict,
      reason: reasons.join('; '),
      risk: verdict.risk.kind === 'service' ? { ...verdict.risk, hosts } : verdict.risk,
    },
  };
}

/** Returns the numbers of steps as `4`, `6-8` or `1,4,7`. */
function rangeOf(numbers: readonly number[]): string {
  const [first = 0] = numbers;
  if (numbers.length > 1 && numbers.at(-1) === first + numbers.length - 1) return `${first}-${numbers.at(-1)}`;
  return numbers.length > 3 ? `${numbers.slice(0, 2)},…` : numbers.join();
}

function fallbackLine(steps: readonly PlannedChange[]): string {
  const titles = steps.map(({ name, within }) => titleWithItem(name, within));
  return `Only if ${oneLine(steps[0]?.onlyIf ?? '')}: ${titles.join('; ')}`;
}

/** Returns the lines directly above the question, which name the data that are destroyed and the pauses of writes. */
function gravestEffects(steps: readonly PlannedChange[], entries: readonly PlanEntry[]): readonly string[] {
  const effects = entries.flatMap(({ numbers, step, fallback }) => {
    const texts = (fallback ?? [step]).flatMap(({ verdict: { kind, risk, reason } }) => [
      describeDestruction(risk) ?? [],
      kind === 'interrupts' ? oneLine(reason) : [],
    ]);
    const place = `${numbers.length > 1 ? 'Steps' : 'Step'} ${rangeOf(numbers)}`;
    return texts.flat().length > 0 ? `${place}: ${texts.flat().join('; ')}.` : [];
  });
  const clauseFor = (words: string, applies: (verdict: Verdict) => boolean): string[] => {
    const numbers = steps.flatMap(({ verdict }, at) => (applies(verdict) ? at + 1 : []));
    return numbers.length > 0 ? [`${words} step ${numbers.join(', ')}`] : [];
  };
  const clauses = [
    ...clauseFor('stop at', takesQuorum),
    ...clauseFor('may pause after', ({ risk }) => risk.kind === 'service' && risk.mayRestart !== undefined),
  ];
  if (clauses.length === 0) return effects;
  return [...effects.slice(0, -1), [...effects.slice(-1), `Writes ${clauses.join(', and ')}.`].join(' ')];
}

function takesQuorum({ kind, before, after }: Verdict): boolean {
  return kind !== 'interrupts' && before !== undefined && before.spareVoters >= 0 && (after?.spareVoters ?? 0) < 0;
}
