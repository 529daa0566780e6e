import type { Plan, Play } from '../../../core/plan.ts';
import { Unknown } from '../../../core/value.ts';
import { readMemberHosts } from '../../safety/member-hosts.ts';
import { type Fault, type Faults, isCatchable } from '../fault.ts';
import { Semaphore, valuesOf } from '../parallel.ts';
import { Batch, batchesOf } from '../state/batch.ts';
import { type HostContext, hostContexts, hostvarsOf, type StepContext } from '../state/host-context.ts';
import type { RunState } from '../state/pass.ts';
import { runHandlers } from './run-handlers.ts';
import { runStep, runSteps } from './run-steps.ts';

/** Runs the plays one after the other. Hosts that failed or were unreachable are excluded from later plays. */
export async function runPlays(plan: Plan, runState: RunState): Promise<void> {
  for (const planned of plan.plays) {
    if (planned.beginsPlaybook && runState.failedHosts.size > 0) return;
    if (planned.beginsPlaybook && !runState.halted(false) && !runState.undo.isReplaying)
      runState.undo.clear(runState.undo.entered);
    const play = await begunPlay(planned, runState);
    if (!play) continue;
    // As in Ansible, hosts that have failed keep their places in the batches.
    const batches = batchesOf(play, play.hosts)
      .map(batch => batch.filter(host => !runState.failedHosts.has(host)))
      .filter(batch => batch.length > 0);
    if (batches.length === 0 && !runState.halted(false))
      runState.emit({ type: 'warning', message: `the play ${play.name} is skipped: none of its hosts is left` });
    for (const [i, batch] of batches.entries()) {
      if (runState.halted(false)) return;
      const isPlayOver = await runBatch(play, batch, i === batches.length - 1, runState);
      if (isPlayOver) break;
    }
  }
}

/**
 * Resolves a play's hosts at the moment when it begins. Warns and returns undefined if they are unknown in check mode.
 */
async function begunPlay(play: Play, runState: RunState): Promise<Play | undefined> {
  if (!play.begin || runState.halted(false)) return play;
  const members = play.needsMembers ? await readMemberHosts(play, runState) : undefined;
  const begun = play.begin(runState.inventory, hostvarsOf({ play, runState }), members);
  if (!(begun instanceof Unknown)) return begun ?? { ...play, hosts: [] };
  runState.emit({
    type: 'warning',
    message: `the play ${play.name} is not shown: its hosts depend on ${begun.dependsOn}`,
  });
  return undefined;
}

/** Runs a play on one batch of hosts. Returns true if the whole play has ended. */
async function runBatch(play: Play, hosts: readonly string[], isLast: boolean, runState: RunState): Promise<boolean> {
  runState.emit({ type: 'play-started', play: play.id, name: play.name, hosts });
  const stepContext: StepContext = {
    runState,
    batch: new Batch(play, hosts, isLast),
    within: [],
    conditions: play.when ?? [],
    rescued: false,
    cleaning: false,
    play,
    forks: play.forks ?? runState.forks,
  };
  const contexts = hostContexts(stepContext, hosts);
  const faults = play.free ? await runFree(contexts, stepContext) : await runSteps(play.tasks, contexts, stepContext);
  const handlerFaults = await runFinalHandlers(hosts, faults, stepContext);
  for (const [host, fault] of [...handlerFaults, ...faults])
    if (!stepContext.batch.isForgiven(host)) runState.failedHosts.set(host, fault);
  return stepContext.batch.isPlayOver;
}

/**
 * Runs each host on its own (the strategy `free`). Check mode runs one after the other, so that the planned changes
 * always have the same order.
 */
async function runFree(contexts: readonly HostContext[], stepContext: StepContext): Promise<Faults> {
  const { play, forks, runState } = stepContext;
  const turns = new Semaphore(runState.check ? 1 : forks);
  const runHost = async (context: HostContext) => {
    const turn = await turns.acquire();
    try {
      return await runSteps(play.tasks, [context], stepContext);
    } finally {
      turn.release();
    }
  };
  const faults = valuesOf(await Promise.allSettled(contexts.map(runHost)));
  return new Map(faults.flatMap(ofHost => [...ofHost]));
}

/**
 * Runs the remaining handlers at the end of a batch. With `force_handlers`, also on hosts where a task failed, and even
 * if the run ends because too many hosts failed.
 */
async function runFinalHandlers(hosts: readonly string[], faults: Faults, stepContext: StepContext): Promise<Faults> {
  const forced = stepContext.play.forceHandlers === true;
  const halted = stepContext.runState.halted(false);
  if (halted && !(forced && halted.failure.code === 'too-many-failed')) return new Map();
  const isRemaining = (fault: Fault | undefined) => fault === undefined || (forced && isCatchable(fault));
  const isDiscarded = (host: string) => stepContext.play.semantics === 'ansible' && stepContext.batch.isOver(host);
  for (const host of hosts.filter(isDiscarded))
    for (const handler of stepContext.play.handlers) stepContext.runState.notifiedHandlers.done(handler, host);
  const remaining = hosts.filter(host => isRemaining(faults.get(host)) && !isDiscarded(host));
  const inside = { ...stepContext, cleaning: halted !== undefined };
  const first = await runHandlers(remaining, inside, runStep);
  // As in Ansible, a second round runs the handlers that were notified by a later handler.
  const again = await runHandlers(
    remaining.filter(host => !first.has(host)),
    inside,
    runStep,
  );
  return new Map([...first, ...again]);
}
