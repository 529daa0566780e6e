// Shortens a plan that would not fit on the screen above its question. Every change is still named.
import type { PlannedChange, Verdict } from '../../core/guard.ts';
import { describeDestruction } from './destruction.ts';
import { changeLine, oneLine, titleWithItem } from './text/format.ts';
import { hostList } from './text/host-ranges.ts';

/** One step of a plan, or several that are shown as one. */
export interface PlanEntry {
  /** The steps' numbers in the plan, which begin at 1. */
  readonly numbers: readonly number[];
  readonly step: PlannedChange;
  /** All steps of a fallback, which has a single line. */
  readonly fallback?: readonly PlannedChange[];
}

/** Returns one entry for each fallback, and one for each task that has the same effect on all its hosts. */
export function condense(steps: readonly PlannedChange[]): readonly PlanEntry[] {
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
export function rangeOf(numbers: readonly number[]): string {
  const [first = 0] = numbers;
  if (numbers.length > 1 && numbers.at(-1) === first + numbers.length - 1) return `${first}-${numbers.at(-1)}`;
  return numbers.length > 3 ? `${numbers.slice(0, 2)},…` : numbers.join();
}

export function fallbackLine(steps: readonly PlannedChange[]): string {
  const titles = steps.map(({ name, within }) => titleWithItem(name, within));
  return `Only if ${oneLine(steps[0]?.onlyIf ?? '')}: ${titles.join('; ')}`;
}

/** Returns the lines directly above the question, which name the data that are destroyed and the pauses of writes. */
export function gravestEffects(steps: readonly PlannedChange[], entries: readonly PlanEntry[]): readonly string[] {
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
