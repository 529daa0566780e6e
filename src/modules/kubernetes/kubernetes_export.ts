import { posix } from 'node:path';
import type { Advice } from '../../core/commands/advice.ts';
import { Failure } from '../../core/failure.ts';
import { noRisks } from '../../core/guard.ts';
import type { Host } from '../../core/host.ts';
import { act } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { snapshotHosts } from '../../etcd/client/snapshot/copy.ts';
import { discard, withScratch } from '../../etcd/client/snapshot/scratch.ts';
import { absolutePath } from '../../host/host-path.ts';
import { readCommand } from '../../host/read-command.ts';
import { readLines } from '../../host/read-lines.ts';
import { EXPORT_OBJECTS } from '../../host/scripts/snapshots.ts';
import { type Export, exportOf } from '../../platforms/kubernetes/export/files.ts';
import { parseExport, type ReadObjects } from '../../platforms/kubernetes/export/objects.ts';
import { plainPath, stagingPath } from '../common/paths.ts';
import { runChecked } from '../common/run-checked.ts';
import { runOnScratchEtcd } from '../etcd/restore/scratch-etcd.ts';
import {
  controlHostOf,
  linesAbout,
  type OpenSnapshot,
  sourceParams,
  withSnapshot,
  withSnapshotOn,
} from '../etcd/snapshots/snapshot-source.ts';
import { findScratchApiServer } from './scratch-api-server.ts';

const params = closedObject({
  ...sourceParams.properties,
  dest: Type.String({ minLength: 1, description: 'A new directory on the head node, or else on this machine.' }),
  namespace: Type.String({ pattern: '^[a-z0-9-]*$', default: '', description: 'Default: all, which needs `kinds`.' }),
  kinds: Type.Array(Type.String({ pattern: '^[A-Za-z][A-Za-z0-9.-]*$' }), {
    default: [],
    description: 'The resources, as kubectl names them. Default: the namespace and all that is in it.',
  }),
  names: Type.Array(Type.String({ pattern: '^[^\\n]*$' }), {
    default: [],
    description: 'Only the objects with these names.',
  }),
  node: Type.String({ default: '', description: 'The host whose API server is used.' }),
  encryption_config: Type.String({
    pattern: '^(/[^\\n\\r]*)?$',
    default: '',
    description: "A file on that host with the keys for encryption at rest. Default: the API server's.",
  }),
});
type Params = Static<typeof params>;

const returns = Type.Object({
  snapshot: Type.String(),
  about: Type.Array(Type.String(), { description: 'Its time, revision and number of keys, as lines for a person.' }),
  dest: Type.String(),
  object_count: Type.Integer(),
  left_out: Type.Array(Type.String(), {
    description: 'The objects and fields that were not exported, with the reasons.',
  }),
  to_do: Type.Array(Type.String(), { description: 'What a person must still do.' }),
  errors: Type.Array(Type.String(), { description: 'The reasons why something that was asked for is missing.' }),
});

export const kubernetesExport = act<typeof params, typeof returns>({
  name: 'kubernetes_export',
  guarded: false,
  summary: 'Writes objects of Kubernetes from a snapshot as files that `kubectl create` accepts.',
  description: [
    "A scratch etcd and the program of the host's own API server read the snapshot, in a network namespace from which they cannot reach the cluster. So",
    'built-in kinds, custom resources and encrypted Secrets all work. The files lack UIDs and references to owners, and only their owner can read them.',
    '',
    'Objects that a controller would create again, and Jobs, are left out unless they are in `names`. Each key of the snapshot that',
    'was asked for must be exported or listed as left out; otherwise `errors` names it.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'A namespace from the newest snapshot',
      yaml: '- kubernetes_export:\n    directory: /var/backups/etcd\n    namespace: shop\n    dest: /root/shop',
    },
  ],
  repeat: () => 'safe',
  // It only adds a directory of its own, and a failure leaves nothing.
  changes: () => 'no',
  risks: noRisks,
  async apply(from, given) {
    if (given.namespace === '' && given.kinds.length === 0)
      throw new Failure('invalid-value', 'nothing is chosen for the export', {
        note: 'name a namespace, kinds, or both: -e namespace=NAME -e kinds=secrets,deployments',
      });
    const here = controlHostOf(from);
    const dest = plainPath(await absolutePath(given.dest, here));
    if ((await here.read(readCommand(['test', '-e', dest]))).code === 0)
      throw new Failure('task-failed', `${dest} exists already`, { note: 'name a new directory: -e dest=DIRECTORY' });
    const { snapshot, read } = await readObjects(from, given);
    const exported = exportOf(read, given);
    if (exported.objectCount === 0) throw nothingFound(snapshot.name, read, exported);
    await writeFiles(here, dest, exported.files);
    return {
      snapshot: snapshot.name,
      about: linesAbout(snapshot, read),
      dest,
      object_count: exported.objectCount,
      left_out: [...exported.leftOut],
      to_do: [...exported.toDo],
      errors: [...exported.errors],
    };
  },
});

/** The API server selects the objects, so that the others are neither decrypted nor transferred. */
const selectorFor = (name: string): string => `metadata.name=${name.replace(/[\\,=]/g, '\\$&')}`;

async function readObjects(from: Host, given: Params): Promise<{ snapshot: OpenSnapshot; read: ReadObjects }> {
  const { host, program, options, keyPrefix } = await findScratchApiServer(from, given.node, given.encryption_config);
  const parent = given.scratch_dir;
  const environment = {
    API_SERVER: program,
    API_OPTIONS: options.join('\n'),
    KEY_PREFIX: keyPrefix,
    KINDS: given.kinds.join(),
    EXPORTED_NAMESPACE: given.namespace,
    SELECTORS: [...new Set(given.names)].map(selectorFor).join('\n'),
  };
  const readFrom = (snapshot: OpenSnapshot) =>
    withScratch(host, { parent, bytes: 0 }, async directory => {
      host.progress({ text: `reading ${snapshot.name} with a scratch API server on ${host.name}` });
      const result = posix.join(directory, 'objects');
      const { stdout } = await runOnScratchEtcd(snapshot, {
        command: ['unshare', '--net', 'sh', '-c', EXPORT_OBJECTS],
        parent,
        environment: { ...environment, RESULT: result },
        done: 'read',
      });
      return { snapshot, read: await parseExport(readLines(host, result, Number(stdout))) };
    });
  return await withSnapshot(from, given, snapshotHosts(host), found => withSnapshotOn(host, found, parent, readFrom));
}

function nothingFound(snapshot: string, read: ReadObjects, { errors, leftOut }: Export): Failure {
  const advice: Advice = {
    note: 'if it was taken after the deletion, name an earlier one with -e snapshot=NAME',
    choices: [{ purpose: 'To list them', command: { report: 'snapshots' }, replacesRun: true }],
  };
  if (errors.length > 0)
    return new Failure('task-failed', `nothing was exported from ${snapshot}: ${errors.join('; ')}`, {
      ...(read.errors.length === 0 && advice),
    });
  if (leftOut.length > 0)
    return new Failure('task-failed', `nothing was exported, because all is left out: ${leftOut.join('; ')}`, {
      note: 'to export an object all the same, name it: -e names=NAME',
    });
  return new Failure('task-failed', `${snapshot} has no such objects`, advice);
}

/** The directory appears only when it is complete. */
async function writeFiles(here: Host, dest: string, files: ReadonlyMap<string, string>): Promise<void> {
  const partial = stagingPath(plainPath(dest));
  const folders = new Set([...files.keys()].map(name => posix.join(partial, posix.dirname(name))));
  try {
    await discard(here, partial);
    await runChecked(here, ['mkdir', '-p', '--', posix.dirname(dest)]);
    await runChecked(here, ['mkdir', '-m', '0700', '--', ...new Set([partial, ...folders])]);
    for (const [name, text] of files) await here.writeFile(posix.join(partial, name), Buffer.from(text), 0o600);
    await runChecked(here, ['mv', '-T', '--', partial, dest]);
  } catch (error) {
    await discard(here, partial);
    throw error;
  }
}
