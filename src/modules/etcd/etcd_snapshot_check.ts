import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { compareTexts } from '../../core/value.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { describeFailure, otherHost } from '../../etcd/client/client.ts';
import { ENVIRONMENT_MODULE } from '../../etcd/client/schemas.ts';
import { checkOnAllHosts, contentsWithoutTools, readOnce, snapshotContents } from '../../etcd/client/snapshot/check.ts';
import { snapshotHolder, snapshotHosts } from '../../etcd/client/snapshot/copy.ts';
import { openClientOrSpare } from '../../etcd/client/survey/spare-client.ts';
import { readCommand } from '../../host/read-command.ts';
import { platformOf } from '../../platforms/registry.ts';
import { fileTimestamp } from '../common/paths.ts';
import { describeTime, modifiedAt } from './written-at.ts';

const params = closedObject({
  path: Type.String({
    pattern: '^(/[^\\n\\r]*)?$',
    description: 'The snapshot. If empty, the task fails and lists the newest snapshots in `directory`.',
  }),
  directory: Type.String({
    default: '/cm/shared/backup/etcd',
    pattern: '^/',
    description: 'The directory of snapshots, to list some in an error message.',
  }),
  without_checksum: Type.Boolean({
    default: false,
    description: 'Also accept a bare copy of `member/snap/db`, if etcdctl can read it.',
  }),
  other_hosts: Type.Boolean({
    default: false,
    description: 'Search other hosts under BCM too, whose `/cm/shared` may differ.',
  }),
  also_on: Type.Array(Type.String(), { default: [], description: 'Hosts that must see the same file.' }),
  environment_module: ENVIRONMENT_MODULE,
});

const returns = Type.Object({
  path: Type.String(),
  size: Type.Integer({ description: 'Bytes.' }),
  sha256: Type.String({ description: 'The checksum of the database, in hex, as at the end of the file.' }),
  has_checksum: Type.Boolean({ description: 'False for a bare copy of a database.' }),
  revision: Type.Integer({ description: '0 if it cannot be read.' }),
  written_at: Type.String({ description: 'When the file was last written, such as 2026-04-01 08:30:00 UTC.' }),
  time: Type.String({
    description: 'For a person: `taken at` the time in its name, or else `last written at` its date.',
  }),
  checked_at: Type.String({
    description: 'The time of this check, such as 20260401T083000Z; can be used for a new cluster token.',
  }),
  keys: Type.Integer({
    description:
      "0 if no key was ever written, or if no tool on the host can read it. Up to etcd 3.5, every revision of a key counts, and so do etcd's own entries.",
  }),
  is_empty: Type.Boolean({ description: 'True if it is known that no key was ever written.' }),
});

const MAX_LISTED = 5;

export const etcdSnapshotCheck = observe<typeof params, typeof returns>({
  name: 'etcd_snapshot_check',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Checks whether a file is a complete etcd snapshot, as seen from this host.',
  description: [
    'The size of the file must be a whole number of pages plus a checksum, and the checksum must match; `etcdctl snapshot status` checks neither. The whole',
    'file is read. Before you restore a snapshot on several hosts, name them in `also_on`: they all read it at once.',
    '',
    'Without BCM, and with `other_hosts`, a file that this host lacks is looked for on the other hosts of the cluster, and on the head node or this',
    'machine; `etcd_restore` copies it from there.',
  ].join('\n'),
  params,
  returns,
  answer: () => true, // A task whose name is a question shows "yes" if it succeeds.
  examples: [
    {
      title: 'Before a restore',
      yaml: [
        '- etcd_snapshot_check:',
        '    path: /cm/shared/backup/etcd/etcd-node001-20260401083000',
        '  register: snapshot',
      ].join('\n'),
    },
  ],
  async observe(asked, { path, directory, without_checksum, other_hosts, also_on, environment_module }) {
    const hosts = other_hosts || !platformOf(asked.cluster).traits.has_head_node ? snapshotHosts(asked) : [asked.name];
    if (path === '')
      throw new Failure('invalid-value', 'no snapshot is given', {
        note: await newestSnapshots(asked, hosts, directory),
      });
    const probe = await snapshotHolder(asked, path, hosts);
    const there = await probe.read(readCommand(['test', '-f', path]));
    if (there.code !== 0)
      throw new Failure('invalid-value', `there is no snapshot ${path} on ${hosts.join(', ')}`, {
        note: await newestSnapshots(probe, hosts, directory),
      });
    const { size, sha256, hasChecksum } = await checkOnAllHosts(probe, also_on, path, without_checksum);
    const client = await orNothing(() => openClientOrSpare(probe, accessOf(probe, { environment_module })));
    const { size: needed, ...contents } = client
      ? await snapshotContents(client, path, argv => readOnce(probe, path, argv))
      : await contentsWithoutTools(probe, path);
    if (!hasChecksum && (needed === 0 || needed > size))
      throw new Failure('task-failed', `${path} is truncated, damaged, or not an etcd database`, {
        note: "use another member's copy, or a snapshot",
      });
    const written_at = await modifiedAt(probe, path);
    return {
      path,
      size,
      sha256,
      has_checksum: hasChecksum,
      ...contents,
      is_empty: needed > 0 && contents.revision === 0,
      written_at,
      time: await describeTime(probe, path),
      checked_at: fileTimestamp(probe.clock.now()),
    };
  },
});

/** Lists the latest snapshots, by modification time, as a note. */
async function newestSnapshots(probe: Probe, hosts: readonly string[], directory: string): Promise<string> {
  const list = (host: string) => otherHost(probe, host).read(readCommand(['ls', '-t', '-1', '--', directory]));
  const outs = await Promise.all(hosts.map(host => list(host).then(({ stdout }) => stdout, describeFailure)));
  const found = [...new Set(outs.flatMap(out => out.split('\n')).filter(name => /^etcd-.*\d$/.test(name)))];
  // Snapshots from different hosts can be ordered only by the time in their names.
  const stampOf = (name: string): string => /\d{14}/.exec(name)?.[0] ?? '';
  const names = hosts.length > 1 ? found.toSorted((a, b) => compareTexts(stampOf(b), stampOf(a))) : found;
  if (names.length === 0) return `${directory} on ${hosts.join(', ')} has no snapshots; give the path of one elsewhere`;
  return `the newest snapshots, latest first: ${names
    .slice(0, MAX_LISTED)
    .map(name => `${directory}/${name}`)
    .join(', ')}`;
}
