// A shipped playbook stops a member before it removes it. So if the plan lacked a call of one, that call gets a dry run
// of its own when it is reached, and the user confirms it as a whole before it changes anything.

import type { Plan } from '../core/plan.ts';
import { confirmChanges, showPlannedChanges } from './dry-run/confirm.ts';
import type { DryRunState } from './dry-run/dry-run-state.ts';
import { needsConfirmation } from './dry-run/guarded-tasks.ts';
import { needsGuard, refusedChanges } from './dry-run/planned-changes.ts';
import { type Faults, faultOf } from './interpreter/fault.ts';
import type { Call } from './interpreter/parts.ts';
import { runPlays } from './interpreter/steps/run-plays.ts';
import type { Assemble, PassParts } from './recovery/pass-parts.ts';
import { isUnconfirmedLoss } from './safety/guards/losses.ts';
import { readAndRecordMembership, targetCluster } from './safety/membership.ts';

const keyOf = ({ play, within }: Call): string => JSON.stringify([play.id, play.hosts, play.params, within]);

export async function runCall(
  call: Call,
  run: () => Promise<Faults>,
  parts: PassParts,
  assemble: Assemble,
): Promise<Faults> {
  const { check, consent, halt } = parts.safety;
  if (check) return await noteCall(call, run, parts);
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
  const { safety, resumption, undo } = parts;
  const { begin: _, ...resolvedPlay } = play;
  const plan = { source: play.span.source, plays: [resolvedPlay] };
  const isRecalled = undo.isReplaying || !play.hosts.some(host => resumption.isLive(host));
  if (safety.deps.options.yes || isRecalled || !needsConfirmation(plan)) return false;
  await readAndRecordMembership(safety, targetCluster(safety));
  const dryRun = await runDryAlone(plan, parts, assemble);
  const changes = dryRun.plannedChanges.map(change => ({ ...change, within: [...within, ...change.within] }));
  if (!changes.some(change => isUnconfirmedLoss(change, safety))) return false;
  if (refusedChanges(changes, safety.consent.allowed).length > 0) showPlannedChanges(plan, dryRun, safety);
  for (const message of [...dryRun.warnings, ...dryRun.notes.map(({ text }) => text)])
    safety.emit({ type: 'warning', message });
  await confirmChanges(changes, safety);
  return true;
}

async function runDryAlone(plan: Plan, { pass, safety }: PassParts, assemble: Assemble): Promise<DryRunState> {
  const { deps, connections, inventory } = pass;
  const repeated = deps.repeated === true || deps.recordedRun !== undefined;
  const hosts = [...inventory.hosts.keys()];
  const checked = assemble(
    { ...deps, inventory, repeated, recordedRun: undefined },
    { check: true, hosts, connections, emit: () => {}, allowed: safety.consent.allowed },
  );
  // The condition of an imported playbook can use earlier results.
  for (const host of hosts)
    for (const [name, value] of pass.variables.hostVarsOf(host)) checked.pass.variables.setFact(host, name, value);
  deps.emit({ type: 'dry-run' });
  await runPlays(plan, checked.pass);
  return checked.dryRun;
}
