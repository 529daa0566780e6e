import { posix } from 'node:path';
import { Failure } from '../../../core/failure.ts';
import { noRisks } from '../../../core/guard.ts';
import type { Host, Probe } from '../../../core/host.ts';
import { converge } from '../../../core/module.ts';
import { closedObject, type Static, Type } from '../../../core/schema.ts';
import { storeIn } from '../../../core/survey/cluster-cache.ts';
import { describeFailure, otherHost } from '../../../etcd/client/client.ts';
import { readSettings } from '../../../etcd/client/read-settings.ts';
import { readStatus } from '../../../etcd/client/reads.ts';
import { fetchSnapshot } from '../../../etcd/client/snapshot/copy.ts';
import { saveSnapshot } from '../../../etcd/client/snapshot/save.ts';
import { findOnlyCopies, memberFolderOf, type OnlyCopy } from '../../../etcd/client/survey/only-copies.ts';
import { readServing } from '../../../etcd/client/survey/serving.ts';
import { openClientOrSpare } from '../../../etcd/client/survey/spare-client.ts';
import { assumedSaves } from '../../../etcd/client/survey/unsaved-data.ts';
import { valueIfRead } from '../../../etcd/model/value-or-reason.ts';
import { freeMegabytes } from '../../../host/disk-usage.ts';
import { fileTimestamp, PATH, plainPath } from '../../common/paths.ts';
import { runChecked } from '../../common/run-checked.ts';
import { findDataAside, findEndangeredData } from './endangered-data.ts';

const params = closedObject({
  hosts: Type.Array(Type.String(), { description: 'The hosts whose data are about to be given up.' }),
  data_dirs: Type.Record(Type.String(), Type.String(), { default: {}, description: '`data_dirs` of `etcd_site`.' }),
  only_aside: Type.Boolean({
    default: false,
    description: 'Whether the hosts keep their members, so that only the data that were moved aside are at stake.',
  }),
  directory: Type.String({ ...PATH, description: 'The directory for the copies, on shared storage.' }),
  snapshot: Type.String({ default: '', description: 'Data that this snapshot has need no copy.' }),
  cluster_id: Type.String({ default: '', description: 'Data that this running cluster has need no copy.' }),
  leaving: Type.Boolean({
    default: false,
    description:
      'Whether the members of these hosts are being removed. Their data are then saved on every platform, but not if they cannot be read.',
  }),
  staying: Type.Array(Type.String(), {
    default: [],
    description: 'With `leaving`: hosts that stay. The first gets each file too, unless `directory` is shared with it.',
  }),
  required: Type.Boolean({ default: true, description: 'Whether to fail if no copy can be made.' }),
});

const returns = Type.Object({
  hosts: Type.Array(Type.String(), { description: 'The hosts whose data are copied.' }),
  saved: Type.Array(Type.Object({ host: Type.String(), path: Type.String() })),
  unsaved: Type.Array(Type.String(), { description: 'Without `required`: which data have no copy, and why.' }),
  summary: Type.String({
    description: 'Which data are saved and which are not, for the plan; empty if there are none.',
  }),
});

type Params = Static<typeof params>;
type Saved = Static<typeof returns>['saved'][number];

interface State {
  readonly copies: readonly OnlyCopy[];
  readonly unsaved: readonly string[];
}

export const etcdSaveData = converge<typeof params, typeof returns, State>({
  name: 'etcd_save_data',
  summary: 'Saves data that exist only on nodes on which the platform may delete them.',
  description: [
    'BCM deletes at each boot what no exclude list covers, so data that are moved aside may not last. This module saves them as a snapshot,',
    'from which `restore-cluster` can restore them. It saves no data that `snapshot`, an earlier copy in `directory` or the copy of another host has.',
    'On a node that is protected or whose member leaves, that includes the data which were moved aside to `DATA_DIR*`.',
    'A damaged database is copied with its whole directory. On the other platforms, and on head nodes, it does nothing without `leaving`.',
  ].join('\n'),
  params,
  returns,
  leaves: ({ saved }) => saved, // The run's summary lists these files.
  warning: ({ unsaved }) => unsaved.join('\n') || undefined,
  examples: [
    {
      title: 'Before the data of node003 are moved aside',
      yaml: [
        '- etcd_save_data:',
        '    hosts: [node003]',
        '    data_dirs: { node003: /var/lib/etcd }',
        '    directory: /cm/shared/backup/etcd/replaced',
      ].join('\n'),
    },
  ],
  guarded: false,
  async observe(probe, given, applied) {
    // A running etcd may have newer data again by now, and each snapshot was verified when it was saved.
    const state = applied ?? (await plan(probe, given));
    if (applied || state.copies.length === 0) return { kind: 'same', state, result: resultOf(state, given) };
    if (probe.check) for (const host of given.hosts) storeIn(probe.clusterCache, assumedSaves).add(host);
    const after = `saved in ${given.directory}`;
    const changes = state.copies.map(copy => ({ what: describePlace(copy), after }));
    return { kind: 'differs', state, changes, foreseen: resultOf(state, given) };
  },
  risks: noRisks,
  async apply(probe, given, state) {
    const saved: Saved[] = [];
    const unsaved = [...state.unsaved];
    for (const copy of state.copies) {
      try {
        saved.push(await save(otherHost(probe, copy.host), copy, given));
      } catch (error) {
        unsaved.push(acceptLoss(copy, describeFailure(error), given));
      }
    }
    return { saved, unsaved };
  },
});

function resultOf({ copies, unsaved }: State, { directory }: Params): Static<typeof returns> {
  const hosts = [...new Set(copies.map(({ host }) => host))];
  const files = copies.map(({ host, damagedName }) => posix.join(directory, damagedName ?? `etcd-${host}-TIME`));
  const saving = `the old data of ${hosts.join(', ')} may exist nowhere else, so they are saved as ${files.join(', ')}`;
  const notes = hosts.length > 0 ? [saving, ...unsaved] : unsaved;
  return { hosts, saved: [], unsaved: [...unsaved], summary: notes.join('; ') };
}

const describePlace = (copy: OnlyCopy): string => `${memberFolderOf(copy).replace(/\/member$/, '')} on ${copy.host}`;

const keeperOf = ({ leaving, staying }: Params): string | undefined => (leaving ? staying[0] : undefined);

async function plan(probe: Probe, given: Params): Promise<State> {
  const { directory, snapshot } = given;
  const candidates = (await Promise.all(given.hosts.map(host => candidatesOn(otherHost(probe, host), given)))).flat();
  const clusterId = given.only_aside && candidates.length > 0 ? await readServingId(probe) : given.cluster_id;
  const existing = { directories: [directory], keeper: keeperOf(given), snapshot, clusterId };
  const copies: OnlyCopy[] = [];
  const unsaved: string[] = [];
  for (const copy of await findOnlyCopies(probe, candidates, existing)) {
    const why = await whyUnfit(otherHost(probe, copy.host), directory, copy.bytes);
    if (why === undefined) copies.push(copy);
    else unsaved.push(acceptLoss(copy, why, given));
  }
  return { copies, unsaved };
}

async function candidatesOn(host: Probe, { data_dirs, only_aside, leaving }: Params) {
  if (only_aside) return await findDataAside(host);
  const dataDir = data_dirs[host.name];
  return dataDir === undefined ? [] : await findEndangeredData(host, plainPath(dataDir), leaving);
}

const readServingId = async (probe: Probe): Promise<string> =>
  valueIfRead(await readServing(probe, probe.cluster.access))?.cluster.id ?? '';

/** Explains why a directory cannot take a lasting copy of this size. Returns undefined if it can. */
async function whyUnfit(host: Probe, directory: string, bytes: number): Promise<string | undefined> {
  const threat = await host.platform.provisioner?.whyMayDelete(host, `${directory}/`);
  if (threat !== undefined) return `${directory} may be deleted there too, because ${threat}`;
  const [freeMb, neededMb] = [await freeMegabytes(host, directory), Math.ceil(bytes / 2 ** 20)];
  return freeMb < neededMb ? `${directory} has ${freeMb} MB free, and needs ${neededMb} MB` : undefined;
}

/** Returns the warning about data that get no copy, or throws Failure `task-failed` if the copy is required. */
function acceptLoss(copy: OnlyCopy, why: string, { required }: Params): string {
  const message = `${describePlace(copy)} may hold the only copy of some data, which the next boot may delete, and no copy can be made: ${why}`;
  if (!required) return message;
  throw new Failure('task-failed', message, {
    note: 'name a directory on shared storage with -e backup_dir=DIRECTORY. Only if you accept losing these data: --allow only-copy',
  });
}

async function save(host: Host, copy: OnlyCopy, given: Params): Promise<Saved> {
  const { bytes, damagedName, isInPlace } = copy;
  const { directory } = given;
  if (damagedName !== undefined)
    return {
      host: host.name,
      path: await copyDirectory(host, memberFolderOf(copy), posix.join(directory, damagedName)),
    };
  const client = await openClientOrSpare(host, host.cluster.access);
  const [endpoint = ''] = client.endpoints;
  const answers = isInPlace && (await readSettings(host)).running && 'value' in (await readStatus(client, [endpoint]));
  const from = answers ? { endpoint } : { database: copy.path };
  const name = `etcd-${host.name}-${fileTimestamp(host.clock.now())}`;
  const { path, size } = await saveSnapshot(host, client, { from, bytes, directory, name });
  const keeper = otherHost(host, keeperOf(given) ?? host.name);
  await fetchSnapshot(keeper, path, size, [keeper.name, host.name]);
  return { host: keeper.name, path };
}

async function copyDirectory(host: Host, folder: string, path: string): Promise<string> {
  const partial = `${path}.partial`;
  await runChecked(host, ['mkdir', '-p', '-m', '0700', '--', posix.dirname(path)]);
  await runChecked(host, ['rm', '-rf', '--', partial]);
  await runChecked(host, ['cp', '-R', '--', folder, partial]);
  await runChecked(host, ['mv', '-T', '--', partial, path]);
  return path;
}
