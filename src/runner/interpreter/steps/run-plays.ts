import { Semaphore } from '../../../core/limits/parallel.ts';
import type { Plan, Play } from '../../../core/plan.ts';
import { Unknown } from '../../../core/value.ts';
import { type Faults, isCatchable, type TaskFault } from '../fault.ts';
import { Batch, batchesOf } from '../state/batch.ts';
import { type HostContext, hostContexts, hostvarsOf, type StepContext } from '../state/host-context.ts';
import { forksOf, type Pass } from '../state/pass.ts';
import { notifyForFormerChanges } from './owed-handlers.ts';
import { runHandlers } from './run-handlers.ts';
import { runStep, runSteps } from './run-steps.ts';

/** Runs the plays one after the other. Hosts that failed or were unreachable are excluded from later plays. */
export async function runPlays(plan: Plan, pass: Pass): Promise<void> {
  for (const planned of plan.plays) {
    if (planned.beginsPlaybook && pass.failedHosts.size > 0) return;
    if (planned.beginsPlaybook && !pass.halted(false)) pass.undo.makeFinal();
    const play = await resolvePlay(planned, pass);
    if (!play) continue;
    // As in Ansible, hosts that have failed keep their places in the batches.
    const batches = batchesOf(play, play.hosts)
      .map(batch => batch.filter(host => !pass.failedHosts.has(host)))
      .filter(batch => batch.length > 0);
    const absent = play.hosts.filter(host => pass.failedHosts.has(host));
    if (batches.length === 0 && !pass.halted(false))
      pass.emit({ type: 'warning', message: `the play ${play.name} is skipped: none of its hosts is left` });
    for (const [i, batch] of batches.entries()) {
      if (pass.halted(false)) return;
      pass.emit({
        type: 'play-started',
        play: play.id,
        name: play.name,
        hosts: batch,
        ...(absent.length > 0 && { absent }),
      });
      const isPlayOver = await runBatch(play, batch, i === batches.length - 1, pass);
      if (isPlayOver) break;
    }
  }
}

/**
 * Resolves a play's hosts at the moment when it begins. Warns and returns undefined if they are unknown in check mode.
 */
async function resolvePlay(play: Play, pass: Pass): Promise<Play | undefined> {
  if (!play.begin || pass.halted(false)) return play;
  const members = play.needsMembers ? await pass.safety.beforePlay(play) : undefined;
  const resolved = play.begin(pass.inventory, hostvarsOf({ play, pass }), members);
  if (!(resolved instanceof Unknown))
    return resolved ? { ...resolved, needsMembers: members !== undefined } : { ...play, hosts: [] };
  pass.emit({
    type: 'warning',
    message: `the play ${play.name} is not shown: its hosts depend on ${resolved.dependsOn}`,
  });
  return undefined;
}

/** Runs a play on one batch of hosts. Returns true if the whole play has ended. */
async function runBatch(play: Play, hosts: readonly string[], isLast: boolean, pass: Pass): Promise<boolean> {
  const stepContext: StepContext = {
    pass,
    batch: new Batch(play, hosts, isLast),
    within: [],
    conditions: play.when ?? [],
    rescued: false,
    cleaning: false,
    play,
    forks: play.forks ?? forksOf(pass),
  };
  const contexts = hostContexts(stepContext, hosts);
  const run = (): Promise<Faults> =>
    play.free ? runFree(contexts, stepContext) : runSteps(play.tasks, contexts, stepContext);
  const faults = await (pass.deps.isShipped?.(play.span.source) ? pass.runCall({ play, within: [] }, run) : run());
  notifyForFormerChanges(contexts, stepContext);
  const handlerFaults = await runFinalHandlers(hosts, faults, stepContext);
  for (const [host, fault] of [...handlerFaults, ...faults])
    if (!stepContext.batch.isForgiven(host)) pass.failedHosts.set(host, fault);
  return stepContext.batch.isPlayOver;
}

/**
 * Runs each host on its own (the strategy `free`). Check mode runs one after the other, so that the planned changes
 * always have the same order.
 */
async function runFree(contexts: readonly HostContext[], stepContext: StepContext): Promise<Faults> {
  const { play, forks, pass } = stepContext;
  const semaphore = new Semaphore(pass.kind.predicts ? 1 : forks);
  const faults = await semaphore.map(contexts, context => runSteps(play.tasks, [context], stepContext));
  return new Map(faults.flatMap(hostFaults => [...hostFaults]));
}

/**
 * Runs the remaining handlers at the end of a batch. With `force_handlers`, also on hosts where a task failed, and even
 * if the run ends because too many hosts failed. They are dropped on hosts where `meta` has ended the play.
 */
async function runFinalHandlers(hosts: readonly string[], faults: Faults, stepContext: StepContext): Promise<Faults> {
  const { batch, play, pass } = stepContext;
  const forced = play.forceHandlers === true;
  const halted = pass.halted(false);
  if (halted && !(forced && halted.failure.code === 'too-many-failed')) return new Map();
  const isRemaining = (fault: TaskFault | undefined) => fault === undefined || (forced && isCatchable(fault));
  const standing = hosts.filter(host => isRemaining(faults.get(host)));
  for (const host of standing.filter(one => batch.isOver(one)))
    for (const handler of play.handlers) pass.notifiedHandlers.drop(handler, host);
  const remaining = standing.filter(host => !batch.isOver(host));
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
