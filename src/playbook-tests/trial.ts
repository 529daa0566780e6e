// One trial of a test case. It is played in the same way in memory and on the practice cluster.
import type { StampedEvent } from '../core/event.ts';
import { serves } from '../stage/by-hand.ts';
import type { Inputs, Stage, StageRun } from '../stage/stage.ts';
import type { Assumption } from './assumptions.ts';
import type { TestCase } from './cases.ts';
import { checkChanges, checkEnd, checkMembers, checkSecondRun, describeEnd, outcomeOf } from './expectations.ts';
import { checkState } from './expected-state.ts';
import { prepareCluster } from './given.ts';
import { type Problem, TestFailure } from './problem.ts';
import type { Expectations } from './schema.ts';

/** The state of the members from a given time on. */
export interface TimelineRow {
  readonly atMs: number;
  /** The state of each node that is a member or runs etcd. */
  readonly states: ReadonlyMap<string, string>;
  readonly hasQuorum: boolean;
  readonly step: string;
}

export interface Observations {
  readonly timeline: readonly TimelineRow[];
  /** Describes the first loss of the quorum, as the rest of a sentence that begins with "the quorum was lost". */
  readonly outage: string | undefined;
  readonly hadQuorum: boolean;
  readonly hasQuorum: boolean;
  readonly lostWrites: number;
}

/** Observes the cluster independently of quorate. */
export interface Watch {
  /** Called once the cluster has been prepared. */
  start(isClientWriting: boolean): Promise<void>;
  finish(runs: readonly StageRun[]): Promise<Observations>;
  /** The node of a voter that fails during the run. */
  readonly failingVoter?: string | undefined;
}

export interface Trial {
  readonly problems: readonly Problem[];
  readonly timeline: readonly TimelineRow[];
  readonly inputs: Inputs;
  /** The events of the first run. */
  readonly events: readonly StampedEvent[];
}

/** A trial, with what it has taken on trust. */
export interface JudgedTrial extends Trial {
  readonly assumptions: readonly Assumption[];
}

export async function playTrial(stage: Stage, watch: Watch, testCase: TestCase): Promise<Trial> {
  const { test, playbook, nodes } = testCase;
  const { expect = {} } = test;
  const problems: Problem[] = [];
  const runs: StageRun[] = [];
  let inputs: Inputs = {};
  const run = async (): Promise<StageRun> => {
    const ended = await stage.run(playbook, inputs, test.run.allow);
    runs.push(ended);
    return ended;
  };
  try {
    inputs = await prepareCluster(stage, testCase);
    const hadClient = expect.keeps_writes !== false && (await acceptsWrites(stage));
    await watch.start(hadClient);
    if (hadClient) await stage.startWriting();
    const first = await run();
    if (watch.failingVoter === undefined) {
      const wrongEnd = checkEnd(expect, first);
      problems.push(...(wrongEnd.length > 0 ? wrongEnd : checkChanges(expect, first)));
      if (expect.idempotent && problems.length === 0) problems.push(...checkSecondRun(first, await run()));
      await stage.settle();
      if (wrongEnd.length === 0) {
        problems.push(...(await checkMembers(expect, stage, nodes)), ...(await checkState(expect, stage, nodes)));
        if (hadClient && outcomeOf(first) === 'done') problems.push(...(await checkNextWrite(stage, nodes)));
      }
    } else {
      // After a voter has failed, the playbook is allowed to stop, as long as it does not make things worse.
      if (outcomeOf(first) === 'defect') problems.push({ message: `the run ${describeEnd(first)}` });
      await stage.bringBack(watch.failingVoter);
      await stage.settle();
    }
  } catch (error) {
    if (!(error instanceof TestFailure)) throw error;
    return { problems: [error.problem], timeline: [], inputs, events: [] };
  }
  const observed = await watch.finish(runs);
  const harm = [...checkQuorum(expect, observed), ...checkWrites(expect, observed)];
  return {
    problems: [...harm, ...problems],
    timeline: observed.timeline,
    inputs,
    events: runs[0]?.events ?? [],
  };
}

/**
 * Checks whether the cluster would accept writes. It only reads, because a write left pending without a quorum would
 * change the state under test.
 */
async function acceptsWrites(stage: Stage): Promise<boolean> {
  for (const node of stage.members) {
    if (!(await serves(stage, node))) continue;
    return !(await stage.etcdctl(node, ['alarm', 'list', '--write-out=json'])).stdout.includes('"alarms"');
  }
  return false;
}

/** Writes through each serving member, because each has its own quota, and only a write shows that it is exceeded. */
async function checkNextWrite(stage: Stage, nodes: readonly string[]): Promise<readonly Problem[]> {
  for (const node of nodes) {
    if (!(await serves(stage, node))) continue;
    const { stderr } = await stage.etcdctl(node, ['put', 'quorate-test-write', node]);
    if (stderr.includes('database space exceeded'))
      return [{ message: `clients can no longer write: the next write through ${node} raises the alarm NOSPACE` }];
  }
  return [];
}

function checkQuorum({ quorum = 'kept' }: Expectations, observed: Observations): readonly Problem[] {
  const { outage, hadQuorum, hasQuorum } = observed;
  if (quorum === 'lost')
    return hasQuorum ? [{ message: 'the test expects no quorum at the end, but there is one' }] : [];
  if (!hasQuorum && (hadQuorum || outage !== undefined)) {
    const message = `the quorum was lost${outage === undefined ? '' : ` ${outage}`}, and has not returned`;
    return [{ message }];
  }
  if (outage === undefined || quorum === 'interrupted') return [];
  const hint = 'the quorum has returned; if such a pause is acceptable, add `quorum: interrupted` to `expect`';
  return [{ message: `the quorum was lost ${outage}`, hint }];
}

function checkWrites({ keeps_writes = true }: Expectations, { lostWrites }: Observations): readonly Problem[] {
  if (!keeps_writes || lostWrites === 0) return [];
  const message = lostWrites === 1 ? '1 acknowledged write was lost' : `${lostWrites} acknowledged writes were lost`;
  return [{ message, hint: 'if the playbook is meant to discard data, add `keeps_writes: false` to `expect`' }];
}
