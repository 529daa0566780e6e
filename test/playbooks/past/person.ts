// Simulates an operator after a mistake, who follows `status` or runs the playbook for the intended change.
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { followAdvice } from '../../identity/operator.ts';
import { flawsOfNextCommands, type Job, suggestedJobs } from '../../support/memory-cluster/next-commands.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import type { Intention } from './slips.ts';
import { SETTLE_S, type Witness } from './witness.ts';

/** These warnings say nothing about the members, and no command that `status` prints removes the last one. */
const UPKEEP = ['backup-missing', 'founds-alone'];

/** Types what `status` advises until it finds nothing, apart from the kinds that are `left` as they are. */
export async function followStatus(cluster: MemoryCluster, witness: Witness, left: readonly string[] = []) {
  const isOpen = ({ kind }: { kind: string }): boolean => ![...UPKEEP, ...left].includes(kind);
  const { report, isCircle } = await followAdvice(
    cluster,
    step => {
      witness.afterStep(step);
      witness.expect((step.run?.outcome ?? 'done') === 'done', 'an advised command does not work');
    },
    { isOpen, onReport: witness.onReport, acceptsLoss: witness.hasLostAllData },
  );
  witness.expect(!isCircle, 'the advice goes in a circle');
  witness.expect(!report.causes.some(isOpen), 'the advice ends before the cluster is healthy');
}

/** Returns the run that a refusal suggests for this intention. */
function suggestedJob(run: MemoryRun, refused: Job, { inputs: wanted }: Intention): Job | undefined {
  const jobs = suggestedJobs(run, refused);
  const staysWithNodes = ({ inputs }: Job): boolean =>
    (JSON.stringify(inputs).match(/node\d+/g) ?? []).every(node => JSON.stringify(wanted).includes(node));
  return jobs.find(staysWithNodes) ?? jobs[0];
}

const MOST_RUNS = 8;

/** Runs the intended playbook, and after a refusal the command that it prints, until the intention is fulfilled. */
export async function runIntended(cluster: MemoryCluster, witness: Witness, intention: Intention): Promise<void> {
  const isFulfilled = (): boolean => witness.shortfalls(intention).length === 0;
  let job: Job = intention;
  for (let runs = 0; runs < MOST_RUNS; runs += 1) {
    const { playbook, inputs, allow = [] } = job;
    const run = await runOn(cluster, playbook, inputs, { allow });
    await cluster.pass(SETTLE_S);
    witness.afterStep({ typed: `${playbook} ${JSON.stringify(inputs)} ${allow}`, run });
    const isDone = run.outcome === 'done';
    const hasChanged = run.events.some(event => event.type === 'changing' && event.where.module !== 'etcd_snapshot');
    witness.expect(isDone || !hasChanged, 'a run has stopped half-way');
    const flaws = await flawsOfNextCommands(cluster, run, job);
    witness.expect(flaws.length === 0, flaws.join('; '));
    if (isDone && inputs === intention.inputs)
      witness.expect(isFulfilled(), `exit code 0, but ${witness.shortfalls(intention)}`);
    if (isFulfilled()) return;
    const suggested = isDone ? intention : suggestedJob(run, job, intention);
    if (!suggested) await followStatus(cluster, witness, ['voters-few']);
    if (isFulfilled()) return;
    job = suggested ?? intention;
  }
  witness.expect(false, 'the refusals go in a circle');
}
