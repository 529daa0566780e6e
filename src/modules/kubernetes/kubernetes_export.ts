import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import { noRisks } from '../../core/guard.ts';
import type { Host } from '../../core/host.ts';
import { act } from '../../core/module.ts';
import { type Static, Type } from '../../core/schema.ts';
import { snapshotHosts } from '../../etcd/client/snapshot/copy.ts';
import { discard } from '../../etcd/client/snapshot/scratch.ts';
import { absolutePath } from '../../host/host-path.ts';
import { readCommand } from '../../host/read-command.ts';
import { EXPORT_OBJECTS } from '../../host/scripts/snapshots.ts';
import { exportOf } from '../../platforms/kubernetes/export/files.ts';
import { parseExport, type ReadObjects } from '../../platforms/kubernetes/export/objects.ts';
import { runOnScratchEtcd } from '../etcd/restore/scratch-etcd.ts';
import { controlHostOf, sourceParams, withSnapshot, withSnapshotOn } from '../etcd/snapshots/snapshot-source.ts';
import { plainPath } from '../paths.ts';
import { runChecked } from '../run-checked.ts';
import { findScratchApiServer } from './scratch-api-server.ts';

const params = Type.Object(
  {
    ...sourceParams.properties,
    dest: Type.String({ minLength: 1, description: 'A new directory on the head node, or else on this machine.' }),
    namespace: Type.String({ pattern: '^[a-z0-9-]*$', default: '', description: 'Default: all, which needs `kinds`.' }),
    kinds: Type.Array(Type.String({ pattern: '^[A-Za-z][A-Za-z0-9.-]*$' }), {
      default: [],
      description: 'The resources, as kubectl names them. Default: the namespace and all that is in it.',
    }),
    names: Type.Array(Type.String(), { default: [], description: 'Only the objects with these names.' }),
    node: Type.String({ default: '', description: 'The host whose API server is used.' }),
    encryption_config: Type.String({
      pattern: '^(/[^\\n\\r]*)?$',
      default: '',
      description: "A file on that host with the keys for encryption at rest. Default: the API server's.",
    }),
  },
  { additionalProperties: false },
);
type Params = Static<typeof params>;

const returns = Type.Object({
  snapshot: Type.String(),
  dest: Type.String(),
  object_count: Type.Integer(),
  left_out: Type.Array(Type.String(), { description: 'The objects that were not exported, with the reasons.' }),
  to_do: Type.Array(Type.String(), { description: 'What a person must still do.' }),
  errors: Type.Array(Type.String(), { description: 'What could not be read, and so is missing.' }),
});

export const kubernetesExport = act<typeof params, typeof returns>({
  name: 'kubernetes_export',
  guarded: false,
  summary: 'Writes objects of Kubernetes from a snapshot as files that `kubectl create` accepts.',
  description: [
    "A scratch etcd and the program of the host's own API server read the snapshot, in a network namespace from which they cannot reach the cluster. So",
    'built-in kinds, custom resources and encrypted Secrets all work. The files lack UIDs and references to owners, and only their owner can read them.',
    '',
    'Objects that a controller would create again, and Jobs, are left out unless they are in `names`.',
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
        hint: 'name a namespace, kinds, or both: -e namespace=NAME -e kinds=secrets,deployments',
      });
    const here = controlHostOf(from);
    const dest = plainPath(await absolutePath(given.dest, here));
    if ((await here.read(readCommand(['test', '-e', dest]))).code === 0)
      throw new Failure('task-failed', `${dest} exists already`, { hint: 'name a new directory: -e dest=DIRECTORY' });
    const { snapshot, read } = await readObjects(from, given);
    const { files, objectCount, leftOut, toDo } = exportOf(read, given.names);
    if (objectCount === 0) throw nothingFound(snapshot, read, leftOut);
    await writeFiles(here, dest, files);
    const unknown = given.names.filter(name => !read.objects.some(object => object.name === name));
    const errors = [...read.errors, ...unknown.map(name => `the snapshot has no such object called ${name}`)];
    return { snapshot, dest, object_count: objectCount, left_out: [...leftOut], to_do: [...toDo], errors };
  },
});

async function readObjects(from: Host, given: Params): Promise<{ snapshot: string; read: ReadObjects }> {
  const { host, program, options } = await findScratchApiServer(from, given.node, given.encryption_config);
  const job = {
    command: ['unshare', '--net', 'sh', '-c', EXPORT_OBJECTS],
    parent: given.scratch_dir,
    environment: {
      API_SERVER: program,
      API_OPTIONS: options.join('\n'),
      KINDS: given.kinds.join(),
      EXPORTED_NAMESPACE: given.namespace,
    },
    done: 'read',
  };
  return await withSnapshot(from, given, snapshotHosts(host), found =>
    withSnapshotOn(host, found, given.scratch_dir, async snapshot => {
      host.progress({ text: `reading ${snapshot.name} with a scratch API server on ${host.name}` });
      return { snapshot: snapshot.name, read: parseExport((await runOnScratchEtcd(snapshot, job)).stdout) };
    }),
  );
}

function nothingFound(snapshot: string, { errors }: ReadObjects, leftOut: readonly string[]): Failure {
  if (errors.length > 0)
    return new Failure('task-failed', `nothing was exported from ${snapshot}: ${errors.join('; ')}`);
  if (leftOut.length > 0)
    return new Failure('task-failed', `nothing was exported, because all is left out: ${leftOut.join('; ')}`, {
      hint: 'to export an object all the same, name it: -e names=NAME',
    });
  return new Failure('task-failed', `${snapshot} has no such objects`, {
    hint: 'if it was taken after the deletion, name an earlier one with -e snapshot=NAME. To list them: quorate snapshots',
    next: [{ report: 'snapshots' }],
  });
}

/** The directory appears only when it is complete. */
async function writeFiles(here: Host, dest: string, files: ReadonlyMap<string, string>): Promise<void> {
  const partial = posix.join(posix.dirname(dest), `.${posix.basename(dest)}.partial`);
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
