import { posix } from 'node:path';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { isStopped } from '../../core/platform/service.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { closedPeerUrls } from '../../etcd/client/paths/follow.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { ETCD_CLUSTER } from '../../etcd/client/schemas.ts';
import { separateWalDir } from '../../etcd/model/settings.ts';
import { dataFaultIn, signsOfLastStart } from '../../facts/host/log/node-log.ts';
import { checkNode } from '../../facts/new-member.ts';
import { withoutReadCache } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { LOG_LINES } from '../../host/scripts/log-patterns.ts';
import { PATH } from '../common/paths.ts';
import { serviceNamed } from '../common/services.ts';

const params = closedObject({
  data_dir: Type.String({ ...PATH, default: '/var/lib/etcd', description: "etcd's data directory." }),
  peer_url: Type.String({
    pattern: '^https?://',
    description: 'The URL at which other members will reach the member.',
  }),
  db_size: Type.Integer({
    default: 0,
    minimum: 0,
    description:
      'The size in bytes of the database that the member will receive. The disk needs space for two copies and the logs.',
  }),
  peers: Type.Optional(Type.Array(Type.String(), { description: 'The peer URLs to which the member will connect.' })),
  versions: Type.Optional(
    Type.Record(Type.String(), Type.String(), {
      description: "By node, the versions that the members run. The node's etcd must not have an older minor version.",
    }),
  ),
  etcd_cluster: ETCD_CLUSTER,
  unit: Type.String({
    default: 'etcd',
    pattern: '^[A-Za-z0-9@:._\\\\-]+$',
    description: 'The systemd unit of etcd.',
  }),
});

const returns = Type.Object({
  state: Type.String({ description: 'The state of the unit: `active`, `inactive`, `failed` …' }),
  free_mb: Type.Integer({ description: 'Free disk space for the data directory, in megabytes.' }),
  closed: Type.Optional(
    Type.Array(Type.String(), { description: 'With `peers`: those to which the node cannot connect.' }),
  ),
  newer_version: Type.Optional(
    Type.String({ description: "With `versions`: that of the node's etcd, if it has a newer minor version." }),
  ),
  startable: Type.Boolean({
    description:
      'Whether the member may only need to be started: its data exist, and etcd was stopped or failed for another reason.',
  }),
});

type Params = Static<typeof params>;

export const etcdNodeCheck = observe<typeof params, typeof returns>({
  name: 'etcd_node_check',
  foresees: true, // Also runs in check mode after skipped changes.
  checksSetup: () => true, // Reads only files and settings, so it may use cached reads.
  summary: 'Checks whether a node can run an etcd member, before anything is changed.',
  description: [
    'Fails if there is not enough disk space, or if other members would not accept the certificate of etcd on the node: because it is from another CA,',
    'has expired, or is for another address. A missing certificate is no fault, because one is issued when the member is added. On BCM it also fails if the package cm-etcd is not installed.',
    '',
    '`startable` tells whether the member is only stopped, or whether its data are lost or damaged, according to the last lines of its journal.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Before a failed member is replaced',
      yaml: ['- etcd_node_check:', '    peer_url: https://10.141.0.4:2380', '  delegate_to: node004'].join('\n'),
    },
  ],
  answer: () => true, // A task whose name is a question shows "yes" if it succeeds.
  async observe(probe, given) {
    const { unit, nextStart, freeMb, newerVersion } = await checkNode(probe, given);
    const walDir = separateWalDir(nextStart, given.data_dir) || posix.join(given.data_dir, 'member/wal');
    const startable = isStopped(unit.state) && (await isStartable(withoutReadCache(probe), given, walDir));
    const result = withoutUndefined({ state: unit.state, free_mb: freeMb, newer_version: newerVersion, startable });
    return given.peers ? { ...result, closed: [...(await closedPeerUrls(probe, given.peers))] } : result;
  },
});

/** Log messages of an etcd that cannot start although its data are intact. */
const OTHER_FAILURE =
  /no space left|permission denied|x509|tls: |address already in use|cannot assign requested address/i;

/** The reason for a failure is among this many lines at the end of the log. */
const LAST_WORDS = 40;

async function isStartable(probe: Probe, { data_dir, unit }: Params, walDir: string): Promise<boolean> {
  for (const part of [walDir, posix.join(data_dir, 'member/snap/db')]) {
    const there = await probe.read(readCommand(['test', '-s', part]));
    if (there.code !== 0) return false;
  }
  // BCM may have started etcd meanwhile, which creates these files on an empty disk.
  const { state } = (await readSettings(probe, unit)).unit;
  if (!isStopped(state)) return false;
  const log = await serviceNamed(probe, unit).readLog(probe, { lines: LOG_LINES });
  if (log === undefined || dataFaultIn(signsOfLastStart(log))) return false;
  return state === 'inactive' || OTHER_FAILURE.test(log.split('\n').slice(-LAST_WORDS).join('\n'));
}
