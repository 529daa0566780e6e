// A shipped playbook stops a member before it removes it. So if the plan lacked a call of one, that call gets a dry run
// of its own when it is reached, and the user confirms it as a whole before it changes anything. A call under
// `check_mode: true` gets only such a dry run, because its later steps would otherwise wait for changes in vain.

import { isPartOf, type RunEvent } from '../core/event.ts';
import type { Plan, Play } from '../core/plan.ts';
import { isFinal } from '../core/recorded-run.ts';
import { confirmChanges, showPlannedChanges } from './dry-run/confirm.ts';
import { needsConfirmation } from './dry-run/guarded-tasks.ts';
import { needsGuard, refusedChanges } from './dry-run/planned-changes.ts';
import { type Faults, faultOf } from './interpreter/fault.ts';
import type { Call } from './interpreter/parts.ts';
import { isBlind, isReplaying } from './interpreter/run-context.ts';
import { runPlays } from './interpreter/steps/run-plays.ts';
import type { Assemble, PassOptions, PassParts } from './recovery/pass-parts.ts';
import { isUnconfirmedLoss } from './safety/guards/losses.ts';
import { readAndRecordMembership, targetCluster } from './safety/membership.ts';

const keyOf = ({ play, within }: Call): string => JSON.stringify([play.id, play.hosts, play.params, within]);

export async function runCall(
  call: Call,
  run: () => Promise<Faults>,
  parts: PassParts,
  assemble: Assemble,
): Promise<Faults> {
  const { kind, consent, halt } = parts.safety;
  if (call.isOnlyPlanned) return await planCall(call, parts, assemble);
  if (kind.predicts) return await noteCall(call, run, parts);
  const wasInConfirmedCall = consent.isInConfirmedCall;
  try {
    consent.isInConfirmedCall = consent.plannedCalls.get(keyOf(call)) ?? (await confirmCall(call, parts, assemble));
  } catch (error) {
    const fault = faultOf(error);
    halt(fault);
    return new Map(call.play.hosts.map(host => [host, fault]));
  }
  try {
    return await run();
  } finally {
    consent.isInConfirmedCall = wasInConfirmedCall;
  }
}

/** In the dry run: notes a call as planned, unless a later dry run of it could show more. */
async function noteCall(call: Call, run: () => Promise<Faults>, { dryRun, safety }: PassParts): Promise<Faults> {
  const { isExact, plannedChanges } = dryRun;
  const plannedBefore = plannedChanges.length;
  const faults = await run();
  const hasSteps = needsGuard(plannedChanges.slice(plannedBefore).map(({ verdict }) => verdict.risk));
  if (isExact || (hasSteps && faults.size === 0)) safety.consent.plannedCalls.set(keyOf(call), hasSteps);
  return faults;
}

/**
 * Prompts for confirmation if the call would remove a healthy voter or destroy data, and returns whether it did. Throws
 * like `confirmChanges`.
 */
async function confirmCall({ play, within }: Call, parts: PassParts, assemble: Assemble): Promise<boolean> {
  const { safety, resumption } = parts;
  const plan = planOf(play);
  const isRecalled = isReplaying(safety) || !play.hosts.some(host => resumption.isLive(host));
  if (safety.deps.options.yes || isRecalled || !needsConfirmation(plan)) return false;
  await readAndRecordMembership(safety, targetCluster(safety));
  safety.deps.emit({ type: 'dry-run' });
  const { dryRun } = await runDryAlone(plan, parts, assemble, () => {});
  const changes = dryRun.plannedChanges.map(change => ({ ...change, within: [...within, ...change.within] }));
  if (!changes.some(change => isUnconfirmedLoss(change, safety))) return false;
  if (refusedChanges(changes, safety.consent.allowed).length > 0) showPlannedChanges(plan, dryRun, safety);
  for (const message of [...dryRun.warnings, ...dryRun.notes.map(({ text }) => text)])
    safety.emit({ type: 'warning', message });
  await confirmChanges(changes, safety);
  return true;
}

/** Shows the dry run of a call as tasks whose changes were not made. Returns the failures of that dry run. */
async function planCall(call: Call, parts: PassParts, assemble: Assemble): Promise<Faults> {
  const { pass, safety } = parts;
  if (isReplaying(pass) || isBlind(pass) || wasPassed(call, parts)) return new Map();
  const checked = await runDryAlone(planOf(call.play), parts, assemble, event => {
    const shown = asUnmade(event, call.within);
    if (shown) pass.emit(shown);
  });
  for (const { name, verdict } of refusedChanges(checked.dryRun.plannedChanges, safety.consent.allowed))
    pass.emit({ type: 'warning', message: `without check_mode, “${name}” would be refused: ${verdict.reason}` });
  for (const fault of checked.pass.failedHosts.values()) pass.halt(fault);
  return checked.pass.failedHosts;
}

/** True if an earlier process of the run has made the dry run of this call without a failure, and has gone on. */
function wasPassed({ play }: Call, { pass, resumption }: PassParts): boolean {
  const ended = pass.deps.recordedRun?.ended ?? [];
  const own = ended.filter(({ where }) => isPartOf(where.task, play.id));
  const hasGoneOn = own.length > 0 && own.at(-1) !== ended.at(-1);
  const isLive = play.hosts.some(host => resumption.isLive(host));
  return hasGoneOn && !isLive && own.every(({ status }) => isFinal(status));
}

/** Translates an event of a call's dry run for the calling run, which has no unknown results. */
function asUnmade(event: RunEvent, within: readonly string[]): RunEvent | undefined {
  if (event.type === 'task-started') return { ...event, within: [...within, ...event.within] };
  if (event.type !== 'ended') return undefined;
  const { byHand: _, ...ended } = event;
  const where = { ...event.where, within: [...within, ...event.where.within] };
  const ifUnknown = event.changes.length > 0 ? 'changed' : 'skipped';
  const status = event.status === 'unknown' ? ifUnknown : event.status;
  if (status !== 'changed') return { ...ended, where, status, result: {} };
  return { ...ended, where, status, result: {}, notMade: true, text: 'not made: the task is in check mode' };
}

function planOf({ begin: _, ...play }: Play): Plan {
  return { source: play.span.source, plays: [play] };
}

async function runDryAlone(
  plan: Plan,
  { pass, safety, dryRun }: PassParts,
  assemble: Assemble,
  emit: PassOptions['emit'],
): Promise<PassParts> {
  const { deps, connections, inventory } = pass;
  const repeated = deps.repeated === true || deps.recordedRun !== undefined;
  const hosts = [...inventory.hosts.keys()];
  const checked = assemble(
    { ...deps, inventory, repeated, recordedRun: undefined },
    { kind: { name: 'dry-run', predicts: true }, hosts, connections, emit, allowed: safety.consent.allowed },
  );
  // The condition of an imported playbook can use earlier results.
  for (const host of hosts)
    for (const [name, value] of pass.variables.hostVarsOf(host)) checked.pass.variables.setFact(host, name, value);
  if (pass.kind.predicts && dryRun.hasSkippedChanges)
    checked.dryRun.assumePast({ made: dryRun.assumed, pendingEffects: [], changes: dryRun.effects.length });
  await runPlays(plan, checked.pass);
  return checked;
}
