import { noRisks } from '../../../core/guard.ts';
import { act } from '../../../core/module.ts';
import { closedObject, type Static, Type } from '../../../core/schema.ts';
import { mapIn } from '../../../core/value.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { numberIn, parseEtcdJson } from '../../../etcd/client/json.ts';
import { TEST_RESTORE } from '../../../host/scripts/snapshots.ts';
import { keyInPrefix } from '../../../platforms/kubernetes/encryption.ts';
import { checkRebuild } from '../../kubeadm/check-rebuild.ts';
import { firstReachable, followersFirst } from '../snapshots/choose-snapshot.ts';
import {
  linesAbout,
  type OpenSnapshot,
  sourceParams,
  withSnapshot,
  withSnapshotOn,
} from '../snapshots/snapshot-source.ts';
import { runOnScratchEtcd } from './scratch-etcd.ts';
import { checkSecretKeys } from './secret-keys.ts';

const params = closedObject({
  ...sourceParams.properties,
  node: Type.String({
    default: '',
    description: 'The host for the test, with the programs of etcd. Default: a host of the cluster that has the file.',
  }),
});

const returns = Type.Object({
  changed: Type.Literal(false),
  path: Type.String({ description: 'The snapshot.' }),
  sha256: Type.String({ description: 'The checksum of its database, in hex.' }),
  host: Type.String({ description: 'The host of the test.' }),
  revision: Type.Integer({ description: 'The revision that the restored etcd reports.' }),
  key_count: Type.Integer(),
  resources: Type.Array(Type.Object({ name: Type.String(), key_count: Type.Integer() }), {
    description: 'The keys of Kubernetes by resource, the most frequent first.',
  }),
  seconds: Type.Number({ description: 'The time to restore the snapshot, start etcd and read the keys.' }),
  encryption: Type.String({
    description: 'Whether the keys for encryption at rest are at hand, in a sentence; empty if no Secret needs one.',
  }),
  about: Type.Array(Type.String(), { description: 'Its time, revision and number of keys, as lines for a person.' }),
  no_rebuild: Type.String({
    description: 'Under kubeadm, why no control plane can be rebuilt from an off-site copy that has only the snapshot.',
  }),
  missing_keys: Type.Array(Type.String(), {
    description: 'The keys that Secrets need, and that the off-site copy, or else the API server, does not name.',
  }),
});

export const etcdTestRestore = act<typeof params, typeof returns>({
  name: 'etcd_test_restore',
  guarded: false,
  summary: 'Restores a snapshot into a scratch etcd, reads it, and removes it again.',
  description: [
    'This proves what a checksum cannot: that the installed etcd starts with the snapshot and serves its keys. The cluster is not changed, and need not be running.',
    'The scratch etcd listens only on sockets in a private directory, so no other user or host can read the secrets in it.',
    '',
    'The task fails if the newest snapshot is damaged, even if an older one is whole, and if `scratch_dir` has less room than twice the snapshot and 256 MiB.',
    'Under kubeadm, it fails if an off-site copy has files of Kubernetes from which no control plane can be rebuilt.',
    "If etcd's own authentication is enabled in the snapshot, reading it needs `etcdctl_user` and `etcdctl_password` in the inventory.",
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'The newest snapshot',
      yaml: '- etcd_test_restore:\n    directory: /cm/shared/backup/etcd\n  register: tested',
    },
  ],
  warning: ({ missing_keys, encryption, no_rebuild }) =>
    [missing_keys.length > 0 ? encryption : '', no_rebuild].filter(Boolean).join('\n') || undefined,
  repeat: () => 'safe',
  changes: () => 'no',
  risks: noRisks,
  async apply(from, given) {
    const hosts = given.node === '' ? await followersFirst(from) : [given.node];
    return await withSnapshot(from, given, hosts, async found => {
      const host = found.files ? otherHost(from, await firstReachable(from, hosts)) : found.host;
      return await withSnapshotOn(host, found, given.scratch_dir, snapshot =>
        restoreAndRead(snapshot, given.scratch_dir),
      );
    });
  },
});

async function restoreAndRead(snapshot: OpenSnapshot, parent: string): Promise<Static<typeof returns>> {
  const { host, name: path, sha256 } = snapshot;
  const no_rebuild = checkRebuild(snapshot);
  host.progress({ text: `restoring ${path} on ${host.name}` });
  const out = await runOnScratchEtcd(snapshot, { command: ['sh', '-c', TEST_RESTORE], parent, done: 'tested' });
  const [range = '', ...lines] = out.stdout.trimEnd().split('\n');
  const { header, count } = mapIn(parseEtcdJson(range));
  const counts = lines.map(line => ({ name: line.slice(line.indexOf(' ') + 1), key_count: Number.parseInt(line, 10) }));
  const neededKeys = counts.flatMap(({ name }) => keyInPrefix(name) ?? []);
  const [revision, keyCount] = [numberIn(mapIn(header).revision), numberIn(count)];
  return {
    changed: false,
    path,
    sha256,
    host: host.name,
    revision,
    key_count: keyCount,
    about: linesAbout(snapshot, { revision, keyCount }),
    no_rebuild,
    resources: counts.filter(({ name }) => keyInPrefix(name) === undefined),
    seconds: Math.round(out.durationMs / 100) / 10,
    ...(await checkSecretKeys(snapshot, neededKeys)),
  };
}
