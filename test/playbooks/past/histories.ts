// A history is a sequence of events on one cluster under BCM: runs that end or are cut short, failures, and changes in cmsh.

import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { idOf } from '../../../src/memory-cluster/etcd.ts';
import { takeAway } from '../../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { configuredNodes } from '../../support/memory-cluster/configured.ts';
import { type Inputs, type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { SCHEDULED_NODES, takeScheduledSnapshot } from '../../support/memory-cluster/schedule.ts';
import { judgeAdvice } from './trials.ts';
import { SETTLE_S, Witness } from './witness.ts';

/** The nodes that an event can choose from. */
interface Cast {
  /** A member, and if possible one that does not serve. */
  readonly ailing: string;
  readonly member: string;
  readonly spare: string;
  readonly members: readonly string[];
  readonly spares: readonly string[];
}

interface Job {
  readonly inputs: Inputs;
  readonly allow?: readonly string[];
  readonly voters?: readonly string[];
  readonly gone?: readonly string[];
  /** The part of the goal that is not about the membership. */
  holds?(cluster: MemoryCluster): boolean;
}

const allRunWith = (flag: string, value: string) => (cluster: MemoryCluster) =>
  cluster.healthyVoters.every(({ host }) => cluster.machine(host.name).runningFlags.get(flag) === value);

const JOBS = {
  'add-member': ({ spare }) => ({ inputs: { node: spare, even: true }, voters: [spare] }),
  'extend-to-three': ({ members, spares }) => {
    const nodes = [...members, ...spares].slice(0, members.length > 3 ? 5 : 3);
    return { inputs: { nodes }, voters: nodes };
  },
  'remove-member': ({ ailing }) => ({ inputs: { node: ailing }, gone: [ailing] }),
  'migrate-member': ({ member, spare }) => ({ inputs: { from: member, to: spare }, voters: [spare], gone: [member] }),
  'replace-failed-member': ({ ailing, spare }) => ({
    inputs: { node: ailing, replacement: spare },
    voters: [spare],
    gone: [ailing],
  }),
  'start-member': ({ ailing }) => ({
    inputs: { node: ailing },
    holds: cluster => {
      const { members, learners } = configuredNodes(cluster);
      return [...members, ...learners].includes(ailing) && cluster.machine(ailing).server?.leader !== undefined;
    },
  }),
  'set-options': () => ({ inputs: { options: { 'max-wals': 9 } }, holds: allRunWith('max-wals', '9') }),
  'raise-quota': () => ({ inputs: {}, holds: allRunWith('quota-backend-bytes', String(2 ** 33)) }),
  snapshot: () => ({ inputs: {} }),
  'backup-member': ({ member }) => ({ inputs: { node: member }, holds: cluster => !cluster.machine(member).server }),
  'restore-member': ({ ailing }) => ({ inputs: { node: ailing }, allow: ['voters-down'], voters: [ailing] }),
  'docs/article/add-member.yml': ({ spare }) => ({ inputs: { node: spare, even: true }, voters: [spare] }),
  'docs/article/remove-member.yml': ({ ailing }) => ({ inputs: { node: ailing }, gone: [ailing] }),
  'docs/article/backup-and-restore.yml': ({ member, ailing }) =>
    ailing === member
      ? { inputs: { node: member, step: 'backup' }, holds: cluster => !cluster.machine(member).server }
      : { inputs: { node: ailing, step: 'restore' }, allow: ['voters-down'], voters: [ailing] },
} satisfies Record<string, (cast: Cast) => Job>;

type Playbook = keyof typeof JOBS;

const ENDS = ['undisturbed', 'killed', 'interrupted', 'a node dies'] as const;
const SEQUELS = ['nothing', 'resume', 'undo'] as const;
const HAPPENINGS = ['a node dies', 'a node reboots', 'the leader changes', 'the quota is changed in cmsh'] as const;

interface RunEvent {
  readonly playbook: Playbook;
  readonly end: (typeof ENDS)[number];
  /** The number of starts and ends of changes after which the run is disturbed. */
  readonly step: number;
  readonly sequel: (typeof SEQUELS)[number];
}

/** `choice` selects among the nodes that there are when the event happens. */
export type HistoryEvent = { readonly choice: number } & (RunEvent | { readonly what: (typeof HAPPENINGS)[number] });

export interface History {
  readonly voters: number;
  readonly events: readonly HistoryEvent[];
}

const choice = fc.nat(4);
const runEvents = fc.record({
  playbook: fc.constantFrom(...Object.keys(JOBS).filter((name): name is Playbook => name in JOBS)),
  end: fc.constantFrom(...ENDS),
  step: fc.nat(15),
  sequel: fc.constantFrom(...SEQUELS),
  choice,
});
const otherEvents = fc.record({ what: fc.constantFrom(...HAPPENINGS), choice });

export const histories: fc.Arbitrary<History> = fc.record({
  voters: fc.constantFrom(3, 3, 2, 1),
  events: fc
    .tuple(...Array.from({ length: 5 }, () => fc.option(fc.oneof(runEvents, runEvents, otherEvents), { freq: 20 })))
    .map(events => events.filter(event => event !== null)),
});

function castOf(cluster: MemoryCluster, chosen: number): Cast {
  const logs = cluster.nodes.flatMap(({ data }) => data?.log ?? []);
  const urls = logs.toSorted((a, b) => b.index - a.index)[0]?.members.flatMap(({ peerUrls }) => peerUrls) ?? [];
  const { true: members = [], false: spares = [] } = Object.groupBy(cluster.nodes, ({ address }) =>
    String(urls.some(url => url.includes(`//${address}:`))),
  );
  const pick = (nodes: typeof members): string | undefined => nodes[chosen % nodes.length]?.name;
  const member = pick(members) ?? 'node001';
  return {
    member,
    ailing: pick(members.filter(({ server }) => !server)) ?? member,
    spare: pick(spares) ?? member,
    members: members.map(({ name }) => name),
    spares: spares.map(({ name }) => name),
  };
}

function disturbance({ end, step }: RunEvent, die: () => void): AtMoment {
  let left = step;
  return moment => {
    const event = 'event' in moment ? moment.event : undefined;
    const isStep = event?.type === 'changing' || (event?.type === 'ended' && event.status === 'changed');
    if (!isStep || left-- !== 0 || end === 'undisturbed') return undefined;
    if (end !== 'a node dies') return end === 'killed' ? 'kill' : 'stop';
    die();
    return undefined;
  };
}

/** Longer than the lock of a killed run lasts. */
const LOCK_S = 130;

async function playRun(cluster: MemoryCluster, witness: Witness, event: RunEvent, cast: Cast): Promise<void> {
  const job: Job = JOBS[event.playbook](cast);
  let hasDied = false;
  const at = disturbance(event, () => {
    takeAway(cluster, cast.member);
    witness.story.push(`${cast.member} dies during the next run`);
    hasDied = true;
  });
  const judge = async (typed: string, run: MemoryRun, hasGoal: boolean): Promise<void> => {
    await cluster.pass(run.outcome === 'killed' ? LOCK_S : SETTLE_S);
    // The run is not to blame for what the death of a node costs.
    if (hasDied) witness.handOver();
    witness.afterStep({ typed, run });
    if (run.outcome !== 'done' || !hasGoal || hasDied) return;
    const isReached = witness.shortfalls(job).length === 0 && job.holds?.(cluster) !== false;
    witness.expect(isReached, `exit code 0, but the goal does not hold ${witness.shortfalls(job)}`);
  };
  const playbook = event.playbook.endsWith('.yml') ? readFileSync(event.playbook, 'utf8') : event.playbook;
  const first = await runOn(cluster, playbook, job.inputs, { allow: job.allow ?? [], at });
  await judge(`${event.playbook} ${JSON.stringify(job.inputs)}`, first, true);
  const has = (type: string): boolean => first.events.some(one => one.type === type);
  if (first.outcome === 'done' || !has('changing')) return;
  if (event.sequel === 'resume') await judge('resume', await first.resume(), true);
  if (event.sequel === 'undo' && has('undo')) await judge('undo', await first.resume({ undoes: true }), false);
}

async function happen(cluster: MemoryCluster, what: (typeof HAPPENINGS)[number], node: string): Promise<void> {
  const machine = cluster.machine(node);
  switch (what) {
    case 'a node dies':
      return machine.powerOff();
    case 'a node reboots':
      machine.powerOff();
      await cluster.pass(5);
      return machine.powerOn();
    case 'the leader changes': {
      const successor = cluster.healthyVoters.find(({ host }) => host === machine);
      return successor && cluster.etcd.moveLeader(leadingServer(cluster), idOf(successor));
    }
    case 'the quota is changed in cmsh':
      return await cluster.cmsh(
        'configurationoverlay; use kube-default-etcd; roles; use etcd::host; set options "--quota-backend-bytes=4294967296"; commit',
      );
  }
}

/**
 * Checks that the schedule takes a snapshot whenever there is a quorum. Its script learns the members as it does so.
 * That is undone after a whole run of a shipped playbook, so that the check does not do the playbooks' work.
 */
async function expectScheduledSnapshot(cluster: MemoryCluster, witness: Witness, event: HistoryEvent): Promise<void> {
  if (cluster.healthyVoters.length === 0) return;
  const { disk } = cluster.machine('headnode');
  const known = disk.text(SCHEDULED_NODES) ?? '';
  witness.expect(await takeScheduledSnapshot(cluster), 'the schedule takes no snapshot');
  const isLeftToScript = 'playbook' in event && (event.playbook.endsWith('.yml') || event.end !== 'undisturbed');
  if (!isLeftToScript) disk.writeText(SCHEDULED_NODES, known);
}

/** Plays a history. Each run that ends with 0 must have reached its goal, and the advice must then lead to health. */
export async function judgeHistory({ voters, events }: History): Promise<void> {
  const cluster = await memoryCluster({ voters });
  const witness = new Witness(cluster);
  await runOn(cluster, 'schedule-snapshots');
  await cluster.pass(SETTLE_S);
  for (const event of events) {
    const cast = castOf(cluster, event.choice);
    if ('playbook' in event) await playRun(cluster, witness, event, cast);
    else {
      witness.story.push(`${event.what} (${cast.member})`);
      await happen(cluster, event.what, cast.member);
      await cluster.pass(SETTLE_S);
    }
    await expectScheduledSnapshot(cluster, witness, event);
    witness.handOver();
  }
  await judgeAdvice({ cluster, witness });
}
