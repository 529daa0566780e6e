import { hintOf } from '../../core/commands/advice.ts';
import { callerOn } from '../../core/commands/next-command.ts';
import { noRisks } from '../../core/guard.ts';
import type { Host } from '../../core/host.ts';
import { rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { act } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { storeIn } from '../../core/survey/cluster-cache.ts';
import { savedHosts } from '../../etcd/client/survey/survey.ts';
import { snapshotParams, snapshotResult, snapshotWarning, takeSnapshot } from '../etcd/etcd_snapshot.ts';
import { readStatus } from '../etcd/etcd_status.ts';
import { predictUnmounted, snapshotNodes } from '../etcd/snapshots/snapshot-place.ts';
import { readServingHistories } from './serving-histories.ts';

const { directory, keep } = snapshotParams.properties;
const params = closedObject({
  directory,
  keep,
  partial: Type.Boolean({
    default: false,
    description: 'Whether the task succeeds if only some snapshots fail. It then lists those in `failures`.',
  }),
});

const returns = Type.Object({
  snapshots: Type.Array(snapshotResult, { description: 'Each as `etcd_snapshot` returns it.' }),
  failures: Type.Array(Type.Object({ message: Type.String(), hint: Type.String() })),
  left_out: Type.Array(Type.String(), { description: 'The voters that are not healthy.' }),
  is_split: Type.Boolean({
    description: 'True if the data have two histories. Each that serves is then saved, unless it was given up.',
  }),
});

export const etcdSnapshots = act<typeof params, typeof returns>({
  name: 'etcd_snapshots',
  guarded: false,
  summary: 'Takes and verifies a snapshot of every healthy voter, all at the same time.',
  description:
    'Each is taken as `etcd_snapshot` takes it. If one fails, the others are completed before the task fails.',
  params,
  returns,
  examples: [{ title: 'Keep a week of daily snapshots', yaml: '- etcd_snapshots:\n    keep: 7' }],
  // The run's summary lists these files.
  leaves: ({ snapshots }) => snapshots.map(({ host, path }) => ({ host, path })),
  warning: ({ snapshots }) => snapshots.flatMap(one => snapshotWarning(one) ?? []).join('\n') || undefined,
  repeat: () => 'safe',
  risks: noRisks,
  async foresee(probe, { directory }) {
    const nodes = await snapshotNodes(probe, probe.cluster.access);
    const failures = await Promise.all(nodes.map(node => predictUnmounted(probe, node, directory)));
    const failure = failures.find(one => one !== undefined);
    if (failure) throw failure;
    return undefined;
  },
  async apply(host, given) {
    const histories = await readServingHistories(host);
    for (const name of histories.flatMap(({ cluster }) => cluster.hosts))
      storeIn(host.clusterCache, savedHosts).add(name);
    // A snapshot of a history that was given up could be taken for the newest backup.
    const wanted = histories.filter(({ fate }) => fate !== 'given-up');
    const routes = wanted.length > 0 ? wanted.map(({ cluster }) => ({ via: [...cluster.servingHosts] })) : [{}];
    const results = [];
    for (const route of routes) results.push(await saveVoters(host, { ...given, ...route }));
    return {
      snapshots: results.flatMap(({ snapshots }) => snapshots),
      failures: results.flatMap(({ failures }) => failures),
      left_out: results.flatMap(({ left_out }) => left_out),
      is_split: histories.length > 0,
    };
  },
  // Later guards count this snapshot as evidence.
  proves: ({ snapshots }) =>
    snapshots.map(({ taken_at_ms, completed_at_ms, path, membership }) => ({
      kind: 'snapshot',
      takenAtMs: taken_at_ms,
      confirmedAtMs: completed_at_ms,
      path,
      membership,
    })),
});

async function saveVoters(host: Host, given: Static<typeof params> & { readonly via?: string[] }) {
  const { members } = await readStatus(host, { via: given.via, without_quorum: 'fail' });
  const voters = members.filter(({ role }) => role === 'voter');
  const common = { ...given, without_quorum: false, reuse: false, data_dir: '', environment_module: '' };
  const taking = voters
    .filter(({ health }) => health === 'healthy')
    .map(voter => takeSnapshot(host, { ...common, member: voter.peer_url }));
  const outcomes = await Promise.allSettled(taking);
  const snapshots = outcomes.flatMap(outcome => (outcome.status === 'fulfilled' ? [outcome.value] : []));
  const failures = outcomes.flatMap(outcome => {
    if (outcome.status === 'fulfilled') return [];
    if (!given.partial || snapshots.length === 0) throw outcome.reason;
    rethrowUnlessFailure(outcome.reason);
    return [{ message: outcome.reason.message, hint: hintOf(outcome.reason.advice, callerOn(host)) ?? '' }];
  });
  const left_out = voters
    .filter(({ health }) => health !== 'healthy')
    .map(({ node, name, peer_url }) => node || name || peer_url);
  return { snapshots, failures, left_out };
}
