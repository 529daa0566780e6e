// A confirmation and an `--allow` cover the state of the cluster for which they were given, and no other.

import { costOf } from '../../core/commands/costs.ts';
import { describeLosses } from '../../core/events/losses.ts';
import { Cancelled, Failure, Refused } from '../../core/failure.ts';
import { type PlannedChange, refusalsOf, type Verdict } from '../../core/guard.ts';
import type { Plan } from '../../core/plan.ts';
import { tasksOfPlan } from '../../core/plan.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import type { RunContext } from '../interpreter/run-context.ts';
import type { Consent } from './consent.ts';
import type { DryRunState } from './dry-run-state.ts';
import { describeChange, refusedChanges } from './planned-changes.ts';
import { refusalFailure } from './refusal.ts';

/** The `--allow` name for continuing a run although somebody else has changed the cluster. */
export const CLUSTER_CHANGED = 'cluster-changed';

/** The user's consent, with the means to ask for more. */
export interface ConfirmationContext extends Pick<RunContext, 'deps' | 'emit'> {
  readonly consent: Consent;
}

/**
 * Asks once for confirmation of all planned changes, unless `--yes` is set. Throws Failure `not-confirmed` if there is
 * no terminal, and `Cancelled` if the answer is no.
 */
export async function confirmChanges(changes: readonly PlannedChange[], context: ConfirmationContext): Promise<void> {
  const how = context.deps.options.yes ? '--yes' : 'typed';
  if (how === 'typed') await ask(changes, context);
  // If a guard finds a risk in one of the others after all, that is news.
  for (const change of changes) if (!change.unjudged) context.consent.confirm(change);
  context.emit({ type: 'confirmed', how, to: changes.map(describeChange) });
}

/**
 * Ensures that the user has confirmed a change under the guard's latest verdict. Returns true if it had to prompt,
 * because the verdict may be outdated by then. Throws the same errors as `confirmChanges`, and `Refused` if the cluster
 * has changed since `--allow` or `--yes` was given. `outsideChanges` describes how it has. `isCovered` is true if an earlier
 * answer covers the change even though the plan lacked it.
 */
export async function confirmVerdict(
  change: PlannedChange,
  { outsideChanges, isCovered }: { readonly outsideChanges: readonly string[]; readonly isCovered: boolean },
  context: ConfirmationContext,
): Promise<boolean> {
  const { verdict } = change;
  const { options, prompts } = context.deps;
  const confirmed = context.consent.confirmedVerdicts(change);
  if (confirmed.some(other => isSameSituation(other, verdict))) return false;
  const differences = context.consent.allows(CLUSTER_CHANGED) ? [] : outsideChanges;
  if (differences.length === 0) {
    if (verdict.kind === 'safe' || verdict.kind === 'refused') return false;
    if (confirmed.some(other => other.kind === verdict.kind || isMilder(verdict, other))) return false;
    if (confirmed.length === 0 && options.yes) return await confirmChanges([change], context).then(() => false);
    if (confirmed.length === 0 && isCovered) return false;
  }
  if (verdict.kind === 'safe' && !costsHealthyVoter(verdict)) return false;
  if (verdict.kind === 'refused' || (options.yes && !prompts.ask)) throw unconfirmedChangeFailure(change, differences);
  if (differences.length > 0) context.emit({ type: 'warning', message: describeDifferences(differences) });
  await ask([change], context);
  context.consent.confirm(change);
  context.emit({ type: 'confirmed', how: 'typed', to: [describeChange(change)] });
  return true;
}

/** True if a change keeps the quorum after all, although the plan had the user accept its loss. */
const isMilder = (now: Verdict, planned: Verdict): boolean =>
  now.kind === 'fragile' && (planned.after?.spareVoters ?? 0) < 0;

export function isSameSituation(a: Verdict, b: Verdict): boolean {
  const situation = ({ kind, before, after }: Verdict) =>
    [kind, before?.voters, before?.healthy, after?.healthy].join();
  return situation(a) === situation(b);
}

function costsHealthyVoter({ before, after }: Verdict): boolean {
  return before !== undefined && after !== undefined && after.healthy < before.healthy;
}

export function describeDifferences(differences: readonly string[]): string {
  return `the cluster has changed since the changes were planned: ${differences.join('; ')}`;
}

function unconfirmedChangeFailure({ name, verdict }: PlannedChange, differences: readonly string[]): Failure {
  const now = `“${name}” is ${verdict.kind} now: ${verdict.reason}`;
  const note = '--yes and --allow cover the planned changes only; a resume plans the rest again';
  if (differences.length === 0) return new Failure('not-confirmed', `unlike in the plan, ${now}`, { note });
  return new Refused(`${describeDifferences(differences)}. ${now}`, { note });
}

async function ask(
  changes: readonly PlannedChange[],
  { deps: { prompts, mask }, emit }: ConfirmationContext,
): Promise<void> {
  const only = changes.length === 1 ? changes[0] : undefined;
  const subject = only ? `“${only.name}”` : `the ${changes.length} planned steps`;
  const reason = only ? ` (${only.verdict.kind}: ${only.verdict.reason})` : '';
  const losses = describeLosses(changes);
  if (!prompts.ask) {
    throw new Failure(
      'not-confirmed',
      `there is no terminal to confirm ${subject}${reason}${losses && `, which would ${losses}`}`,
      {
        note: 'run it at a terminal, or add --yes to accept the planned changes',
      },
    );
  }
  if (await prompts.ask(mask(changes))) return;
  emit({ type: 'declined', to: changes.map(describeChange) });
  throw new Cancelled(`the user did not confirm ${subject}${reason}`);
}

/** Shows the planned changes, and throws `Refused` if a guard refuses one of them. */
export function showPlannedChanges(
  plan: Plan,
  { plannedChanges: changes, notes, hasJudgedChanges }: DryRunState,
  { emit, consent }: ConfirmationContext,
  leavesStopped: readonly string[] = [],
): void {
  const ifAny = <T>(list: readonly T[]): readonly T[] | undefined => (list.length > 0 ? list : undefined);
  const more = { notes: ifAny(notes), allowed: ifAny(consent.allowed), leavesStopped: ifAny(leavesStopped) };
  if (hasJudgedChanges) emit({ type: 'planned-changes', steps: changes, ...withoutUndefined(more) });
  const refusals = refusedChanges(changes, consent.allowed).map(change => {
    const listed = tasksOfPlan(plan).find(({ id }) => id === change.task)?.allow ?? [];
    return { change, failure: refusalFailure(change.verdict, listed, consent.allowed) };
  });
  const [first] = refusals;
  if (!first) return;
  const isAcceptable = refusals.every(({ failure }) => failure.acceptedBy.length > 0);
  const acceptedBy = isAcceptable ? [...new Set(refusals.flatMap(({ failure }) => failure.acceptedBy))] : [];
  const { change, failure } = first;
  const items = change.within.filter(item => !change.name.split(' ').includes(item));
  const host = changes.some(other => !other.unjudged && other.host !== change.host) ? ` on ${change.host}` : '';
  const step = `step ${changes.indexOf(change) + 1}, “${[change.name, ...items].join(', ')}”${host}`;
  const refused = refusals.map(one => one.change);
  const lastResort = isAcceptable ? undefined : howToAccept(refused, consent.allowed);
  throw new Refused(`${step}: ${failure.message}`, { ...failure.advice, lastResort }, acceptedBy);
}

/** A risk that the playbook does not expect can be accepted too, but no command with it is offered for pasting. */
function howToAccept(refused: readonly PlannedChange[], allowed: readonly string[]): string {
  const names = refused.flatMap(({ verdict }) => refusalsOf(verdict)).map(({ name }) => name);
  const allow = [...new Set(names)].filter(name => !allowed.includes(name));
  const cost = costOf({ playbook: '', allow });
  return `The last resort, only if you accept the risk, is --allow ${allow.join(',')}${cost ? ` (${cost})` : ''}`;
}
