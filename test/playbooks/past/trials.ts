// The trials of slips: which there are, how each is staged, and what must hold from the state that it leaves.
import { fail } from 'node:assert';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { pick, randomFrom } from '../../campaigns/random.ts';
import { stageOn } from '../../support/memory-cluster/runs.ts';
import { followStatus, runIntended } from './person.ts';
import { ARTICLE, UNDER_SYSTEMD } from './procedures.ts';
import { type Procedure, type Slip, slipsOf, typeWithSlips } from './slips.ts';
import { SETTLE_S, Witness } from './witness.ts';

export interface Trial {
  readonly title: string;
  readonly procedure: Procedure;
  readonly slips: readonly Slip[];
  /** True if `status` has run before the slip, as on every site that is monitored. */
  readonly isMonitored?: boolean;
}

function trialOf(procedure: Procedure, ...slips: readonly Slip[]): Trial {
  const title = `${procedure.platform}, ${procedure.name}: ${slips.map(({ name }) => name).join(', and ')}`;
  return { title, procedure, slips };
}

export const SINGLE_SLIPS: readonly Trial[] = [...ARTICLE, ...UNDER_SYSTEMD].flatMap(procedure =>
  slipsOf(procedure).map(slip => trialOf(procedure, slip)),
);

const MONITORED = ' (after a status)';

export const monitored = (trial: Trial): Trial => ({ ...trial, title: trial.title + MONITORED, isMonitored: true });

/** Returns the trial with this title, which may name any number of slips. */
export function trialCalled(title: string): Trial {
  if (title.endsWith(MONITORED)) return monitored(trialCalled(title.slice(0, -MONITORED.length)));
  const [subject, names] = title.split(': ');
  const singles = names
    .split(', and ')
    .map(name => SINGLE_SLIPS.find(one => one.title === `${subject}: ${name}`) ?? fail(`there is no slip ${name}`));
  return trialOf(singles[0].procedure, ...singles.flatMap(({ slips }) => slips));
}

export function pairsOfSlips(count: number, seed: number): readonly Trial[] {
  const random = randomFrom(seed);
  const pairs = new Map<string, Trial>();
  const ofArticle = SINGLE_SLIPS.filter(({ procedure }) => procedure.platform === 'bcm');
  while (pairs.size < count) {
    const { procedure, slips } = pick(ofArticle, random);
    const others = slipsOf(procedure).filter(({ name }) => name !== slips[0]?.name);
    const pair = trialOf(procedure, ...slips, pick(others, random));
    pairs.set(pair.title, pair);
  }
  return [...pairs.values()];
}

interface Staged {
  readonly cluster: MemoryCluster;
  readonly witness: Witness;
}

const MONTH_MS = 30 * 24 * 3_600_000;

/** etcd 3.4 lists its members without a quorum, and 3.5 does not. Each platform gets the version that it usually has. */
export async function stageSlips({ procedure, slips, isMonitored }: Trial): Promise<Staged> {
  const { platform, voters, failed } = procedure;
  const cluster = await memoryCluster({ platform, voters, version: platform === 'bcm' ? '3.4.23' : '3.5.16' });
  const [stage, witness] = [stageOn(cluster), new Witness(cluster)];
  cluster.clock.skip(MONTH_MS);
  witness.write();
  if (isMonitored) await stage.status();
  if (failed !== undefined) await stage.loseData(failed);
  await cluster.pass(SETTLE_S);
  await typeWithSlips({ stage, cluster }, procedure, slips, async () => {
    await cluster.pass(SETTLE_S);
    witness.write();
  });
  witness.handOver();
  return { cluster, witness };
}

/** Describes a cluster without the IDs, times and revisions that differ between equal states. */
export function stateOf(cluster: MemoryCluster): string {
  const ids = new Map<string, number>();
  const numberOf = (id: string): number => ids.get(id) ?? ids.set(id, ids.size).size - 1;
  const nodes = cluster.nodes.map(({ name, data, server, enabledUnits, etcdFlags, disk }) => ({
    data: data && [numberOf(data.log.clusterId), numberOf(data.log.memberId), data.database.keys.size > 1],
    members: data?.log.members
      .toSorted((a, b) => String(a.peerUrls).localeCompare(String(b.peerUrls)))
      .map(({ id, peerUrls, isLearner, clientUrls }) => [numberOf(id), peerUrls, isLearner, clientUrls.length]),
    process: [server !== undefined, server?.leader !== undefined, enabledUnits.size],
    state: etcdFlags.get('initial-cluster-state'),
    copies: [
      `/cm/shared/etcd-backups/${name}/etcd`,
      `/cm/shared/etcd-backups/${name}/etcd/etcd`,
      '/var/lib/etcd/etcd',
    ].map(path => disk.find(`${path}/member`) !== undefined),
  }));
  const { configurationoverlay, device, category } = cluster.bcm.state.objects;
  const otherRoles = [...device, ...category].map(({ roles }) => roles);
  return JSON.stringify([cluster.platform.name, nodes, configurationoverlay, otherRoles]);
}

export async function judgeAdvice({ cluster, witness }: Staged): Promise<void> {
  await followStatus(cluster, witness);
  witness.expectHealth();
  await witness.expectToSurviveBoots();
}

export async function judgePlaybook({ cluster, witness }: Staged, { procedure: { intention } }: Trial): Promise<void> {
  await runIntended(cluster, witness, intention);
  await witness.expectToSurviveBoots(intention.voters);
}
