import { Refused } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { directoriesOf } from '../../platforms/registry.ts';
import { PATH, plainPath } from '../common/paths.ts';
import { failureIfUnmounted, snapshotNodes } from '../etcd/snapshots/snapshot-place.ts';

const RISK = 'backup-not-kept';

const params = closedObject({
  directory: Type.String({ ...PATH, description: 'The directory to which the members write their snapshots.' }),
  nodes: Type.Optional(
    Type.Array(Type.String(), { description: 'The nodes that write; by default, the healthy voters.' }),
  ),
  required: Type.Boolean({
    default: true,
    description: `Whether to refuse the run as \`${RISK}\`, instead of warning.`,
  }),
});

const returns = Type.Object({
  threat: Type.String({ description: 'What may delete the snapshots, and why; empty if nothing does.' }),
});

export const etcdBackupPlace = observe<typeof params, typeof returns>({
  name: 'etcd_backup_place',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Checks that the platform does not delete the snapshots in a directory, as BCM does at a boot.',
  description:
    'Under BCM, the directory must be on shared storage or in the exclude lists. On other platforms, it reads nothing.',
  params,
  returns,
  examples: [{ title: 'Before snapshots are taken', yaml: '- etcd_backup_place:\n    directory: /srv/etcd' }],
  warning: ({ threat }) => threat || undefined,
  async observe(probe, given) {
    const { provisioner, sharedStorage } = probe.platform;
    const directory = plainPath(given.directory);
    // If that storage is not mounted, the snapshot itself fails.
    if (!provisioner || `${directory}/`.startsWith(`${sharedStorage}/`)) return { threat: '' };
    const nodes = given.nodes ?? (await snapshotNodes(probe, probe.cluster.access));
    const threat = await describeThreat(probe, nodes, directory);
    if (threat === undefined) return { threat: '' };
    const shared = `-e backup_dir=${directoriesOf(probe.cluster).backup_dir}`;
    const note = `use the shared storage, as with ${shared}, or ${provisioner.howToKeep(directory)}`;
    if (given.required) throw new Refused(`${threat} (${RISK})`, { note }, [RISK]);
    return { threat: `${threat}. To keep them, ${note}` };
  },
});

/** Says why the platform may delete the snapshots that these nodes write. Returns undefined if it keeps them. */
async function describeThreat(probe: Probe, nodes: readonly string[], directory: string) {
  const reasons = await Promise.all(nodes.map(node => orNothing(() => whyDeleted(otherHost(probe, node), directory))));
  const why = reasons.find(reason => reason !== undefined);
  if (why === undefined) return undefined;
  const endangered = nodes.filter((_, at) => reasons[at] !== undefined).toSorted();
  return `${probe.platform.provisioner?.deletion} may delete the snapshots in ${directory} on ${endangered.join(', ')}, because ${why}`;
}

/** A node that does not answer, or lacks the mount, writes no snapshot at all, and the task that takes it says so. */
async function whyDeleted(host: Probe, directory: string): Promise<string | undefined> {
  if (await failureIfUnmounted(host, directory)) return undefined;
  return await host.platform.provisioner?.whyMayDelete(host, `${directory}/`);
}
