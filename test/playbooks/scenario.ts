// A scenario is a playbook with the state in which it has work to do. It is played in the same way on every stage.
import { expect } from 'vitest';
import type { PlatformName } from '../../src/core/cluster.ts';
import { must, serves, untilServing } from '../../src/stage/by-hand.ts';
import type { Inputs, StageRun } from '../../src/stage/stage.ts';
import { memberNodes } from '../support/stage/members.ts';
import type { Stage, WriteOutcome } from '../support/stage/stage.ts';

export type MemberCount = 1 | 2 | 3 | 5;

export interface Scenario {
  readonly playbook: string;
  /** Distinguishes the scenario from others with the same playbook and number of members. */
  readonly variant?: string | undefined;
  /** How many voters the cluster has at first. */
  readonly members: MemberCount;
  /** The platforms that have the playbook and can be in this state; default `MANAGED`. */
  readonly platforms?: readonly PlatformName[];
  /** The version of etcd, if it matters. */
  readonly version?: string | undefined;
  /** Without BCM, only the in-memory cluster has an API server, and only if this is set. */
  readonly apiServer?: boolean;
  /** Brings the healthy cluster into the scenario's state, and returns the inputs that depend on that state. */
  readonly prepare?: ((stage: Stage) => Promise<Inputs>) | undefined;
  readonly inputs?: Inputs;
  readonly allow?: readonly string[] | undefined;

  /**
   * The run reaches its goal with changes (the default) or without any, or it stops with a reason and changes nothing.
   */
  readonly end?: 'changes' | 'nothing to do' | { readonly exit: number; readonly says: RegExp } | undefined;
  /** The expected outcome of a second run, unless it finds nothing to do. With `no changes`, it may also refuse. */
  readonly again?: 'changes' | 'no changes' | undefined;
  /** The nodes of the voters at the end. */
  readonly voters: readonly string[];
  /** The voters that the platform runs at the end, if the playbook leaves some stopped. */
  readonly running?: readonly string[] | undefined;
  /** The node that the playbook leaves switched off. */
  readonly off?: string;
  /** The nodes whose members the command asks to stop, remove or replace although they are healthy. */
  readonly takes?: readonly string[];
  /** The nodes whose old data have been moved aside at the end. */
  readonly aside?: readonly string[];
  /** Set if no client can write during the run, because there is no quorum or a snapshot replaces the data. */
  readonly withoutClient?: boolean;
  /** Makes additional checks of the final state. */
  readonly after?: (stage: Stage, inputs: Inputs) => Promise<void>;

  /** About how long it takes under BCM on a practice cluster with two cores, in seconds. */
  readonly seconds: number;
  /** Default `calm`. */
  readonly gap?: keyof typeof LONGEST_GAP_MS;
}

/**
 * The longest permitted time without an acknowledged write, by kind of playbook. Measured with a client like ours:
 * moving leadership takes 0.06–0.09 s, SIGTERM to a leader 0.09–0.20 s, and adding, promoting or removing a follower at
 * most 0.13 s (once 0.52 s).
 */
export const LONGEST_GAP_MS = {
  /**
   * No needed voter stops, and the leader hands over before it stops. The limit is below the time of an unplanned
   * election (2.1–2.8 s after a crash, 1.0–2.1 s after the removal of a leader). A write to a node that is going down
   * blocks one stream of the client for its timeout of 1 s.
   */
  calm: 2000,
  /**
   * BCM restarts all voters at the same moment (6.3). The leader tries for 7 s to hand over to a peer that is stopping
   * too, and afterwards they elect one: 1.4 to 8 s were seen, more on a busy machine.
   */
  'all voters restart': 15_000,
  /**
   * etcd 3.4 has no pre-vote, so a member that was cut off comes back with a high term and forces elections. With later
   * versions, such a run must be `calm`.
   */
  'elections are forced': 10_000,
} as const;

export function titleOf({ playbook, variant, members }: Scenario): string {
  return [playbook, variant, members === 3 ? undefined : `with ${members} at first`].filter(Boolean).join(' ');
}

/** The nodes of the healthy voters at the end. */
export const healthyAtEnd = ({ voters, running = voters }: Scenario): readonly string[] => running;

/** Brings the cluster into the state of the scenario, and returns all inputs of its run. */
export async function prepare(stage: Stage, scenario: Scenario): Promise<Inputs> {
  return { ...scenario.inputs, ...(await scenario.prepare?.(stage)) };
}

/** Runs the playbook twice while a client writes, and judges the cluster by plain etcdctl. Returns what became of the writes. */
export async function play(stage: Stage, scenario: Scenario): Promise<WriteOutcome | undefined> {
  const { playbook, allow, end = 'changes', voters, running = voters, aside = [], withoutClient } = scenario;
  const inputs = await prepare(stage, scenario);
  if (!withoutClient) await stage.startWriting();
  expectEnd(await stage.run(playbook, inputs, allow), end);
  const second = await stage.run(playbook, inputs, allow);
  if (scenario.again === 'no changes') expect(second.changes).toEqual([]);
  else expectEnd(second, scenario.again ?? (end === 'changes' ? 'nothing to do' : end));
  await stage.settle();

  await scenario.after?.(stage, inputs);
  const [asked] = running;
  if (asked === undefined) return undefined;
  expect(await memberNodes(stage, asked)).toEqual(voters);
  for (const node of running) expect(await serves(stage, node), `${node} serves`).toBe(true);
  if (scenario.off) await stage.bringBack(scenario.off);
  const configured = scenario.off ? voters : running;
  expect(await stage.configured()).toEqual({ members: configured, learners: [] });
  for (const node of aside)
    expect(await must(stage, node, 'ls', '-R', `${stage.dataDirectory(node)}.aside`), node).toContain('/member:');
  if (withoutClient) return undefined;

  for (const node of voters.filter(voter => !configured.includes(voter))) await stage.enlist(node);
  await untilServing(stage, voters);
  const written = await stage.checkWrites();
  expect(written).toMatchObject({ lost: 0, hashesEqual: true });
  expect(written.acknowledged).toBeGreaterThan(0);
  return written;
}

function expectEnd({ exitCode, said, changes }: StageRun, end: NonNullable<Scenario['end']>): void {
  if (typeof end === 'object') {
    expect(said).toMatch(end.says);
    expect({ exitCode, changes }).toEqual({ exitCode: end.exit, changes: [] });
    return;
  }
  expect({ exitCode, said }, said).toEqual({ exitCode: 0, said: '' });
  if (end === 'changes') expect(changes).not.toEqual([]);
  else expect(changes, changes.join()).toEqual([]);
}
