// `--step`: asks before each change, and shows afterwards what has become of it.

import { executionKey, isShippedStep, type Where } from '../../core/event.ts';
import { Cancelled } from '../../core/failure.ts';
import type { Risk, SnapshotEvidence, Verdict } from '../../core/guard.ts';
import { Semaphore } from '../../core/limits/parallel.ts';
import { faultOf } from '../interpreter/fault.ts';
import type { ByHand } from '../interpreter/parts.ts';
import { isDeclaredRead, isReadOnly } from '../interpreter/tasks/mode.ts';
import type { StepPrompts, StepQuestion } from '../run-deps.ts';
import { guardCommand, isRisky, unjudgedEffects } from '../safety/guards/unknown-effects.ts';
import { manualStepsOf } from '../safety/manual-steps.ts';
import { readAndRecordMembership, targetCluster } from '../safety/membership.ts';
import type { GuardedAttempt, SafetyState, StepHooks, Steps } from '../safety/safety-state.ts';
import { recordServiceLog } from '../safety/service-log.ts';
import { hasPausedWrites } from './paused-writes.ts';
import { SnapshotRenewal } from './snapshot-renewal.ts';

type Described = Pick<StepQuestion, 'where' | 'verdicts' | 'commands' | 'starts'>;

export class Stepper implements Steps {
  readonly #prompts: StepPrompts;
  readonly #snapshots: SnapshotRenewal;
  readonly #turns = new Semaphore(1);
  /** By task, the steps that the user has approved since it began. */
  readonly #approved = new Map<string, Set<string>>();
  #isAsking = true;
  #needsReview = false;

  /** `evidence` returns the run's list of snapshots. */
  constructor(prompts: StepPrompts, evidence: () => SnapshotEvidence[]) {
    this.#prompts = prompts;
    this.#snapshots = new SnapshotRenewal(evidence);
  }

  beginTask(id: string): void {
    this.#approved.delete(id);
  }

  hooksFor(risks: readonly Risk[], byHand: ByHand, attempt: GuardedAttempt): StepHooks | undefined {
    const { task, params, where, safety } = attempt;
    if (isReadOnly(task, params) || isDeclaredRead(task, params)) return undefined;
    this.#snapshots.remember(attempt);
    // As in Ansible, one answer covers all hosts, unless they take turns.
    const isForOneHost = isShippedStep(where) || isRisky(risks, attempt);
    const key = executionKey(isForOneHost ? where : { ...where, host: '', on: '' });
    const shown = task.noLog ? withoutItems(where) : where;
    return {
      beforeVerdict: () => this.#snapshots.renewIfNeeded(risks, attempt),
      askAboutTransfer: (name, verdict) =>
        this.#ask(`${key} leader`, attempt, () => ({ where: { ...shown, name }, verdicts: [verdict], starts: [] })),
      askAboutChange: async verdicts => {
        const hasAsked = await this.#ask(key, attempt, () => ({
          where: shown,
          verdicts,
          commands: (task.noLog ? undefined : manualStepsOf(byHand, where, safety)) ?? [],
          starts: unjudgedEffects(risks, attempt).starts ?? [],
        }));
        if (hasAsked) await judgeCommandAgain(risks, attempt);
        return hasAsked;
      },
    };
  }

  async finish(): Promise<void> {
    if (this.#isAsking && this.#needsReview) await this.#prompts.review();
  }

  /** Returns true if the run has waited for an answer. Throws `Cancelled` if that was no. */
  async #ask(key: string, attempt: GuardedAttempt, describe: () => Described): Promise<boolean> {
    const { safety, task, isUndo, cleaning } = attempt;
    const approved = this.#approved.getOrInsert(task.id, new Set());
    // What cleans up after a stop or a failure must not depend on somebody who may have left.
    const isSettled = (): boolean =>
      !this.#isAsking || approved.has(key) || isUndo === true || (cleaning && safety.halted(false) !== undefined);
    if (isSettled()) return false;
    const turn = await this.#turns.acquire();
    try {
      if (isSettled()) return turn.waited;
      const halted = safety.halted(false);
      if (halted) throw new Cancelled(`not started, because the run is being stopped: ${halted.failure.message}`);
      const mayWait = !(await hasPausedWrites(attempt));
      if (mayWait) await this.#askUser(describe(), attempt);
      approved.add(key);
      this.#needsReview = true;
      return mayWait || turn.waited;
    } catch (error) {
      safety.halt(faultOf(error));
      throw error;
    } finally {
      turn.release();
    }
  }

  async #askUser(step: Described, { safety, where }: GuardedAttempt): Promise<void> {
    if (this.#needsReview) await this.#review(safety);
    const log = safety.connections.platform.provisioner?.serviceLog;
    const platform = log?.modules.includes(where.module) && step.commands ? log.owner : undefined;
    const pausesWrites = step.verdicts.some(verdict => costsQuorum(verdict, safety));
    const answer = await this.#prompts.ask(safety.deps.mask({ ...step, platform, pausesWrites }));
    if (answer === 'no') throw new Cancelled(`stopped by the user before “${step.where.name}”`);
    this.#isAsking = answer === 'yes';
    const rest = this.#isAsking ? [] : ['all further steps'];
    safety.emit({ type: 'confirmed', how: 'typed', to: [step.where.name, ...rest] });
  }

  /** The review comes before the next question, because the tasks in between wait for the effects of a change. */
  async #review(safety: SafetyState): Promise<void> {
    const cluster = targetCluster(safety);
    const concernsCluster = safety.history.at(cluster.access) !== undefined;
    const members = concernsCluster ? ((await readAndRecordMembership(safety, cluster)) ?? 'unreadable') : undefined;
    await recordServiceLog(safety);
    await this.#prompts.review(members);
    this.#needsReview = false;
  }
}

const withoutItems = ({ item: _, ...where }: Where): Where => ({ ...where, within: [] });

/** True if the cluster has no quorum from this change on, until the run brings it back. */
function costsQuorum({ risk, before, after }: Verdict, { history }: SafetyState): boolean {
  if (!before || !after || before.spareVoters < 0 || after.spareVoters >= 0) return false;
  return (
    risk.kind !== 'service' ||
    (risk.effect !== 'restart' && !risk.hosts.some(host => history.plannedStops.includes(host)))
  );
}

/** A command of unknown effect was judged before its question. The guards of all other changes judge after it. */
async function judgeCommandAgain(risks: readonly Risk[], attempt: GuardedAttempt): Promise<void> {
  if (!risks.some(({ kind }) => kind === 'opaque') || !isRisky(risks, attempt)) return;
  await readAndRecordMembership(attempt.safety, targetCluster(attempt.safety));
  await guardCommand(risks, attempt);
}
