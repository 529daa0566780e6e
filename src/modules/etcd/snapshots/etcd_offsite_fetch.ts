import { posix } from 'node:path';
import { noRisks } from '../../../core/guard.ts';
import { act } from '../../../core/module.ts';
import { closedObject, Type } from '../../../core/schema.ts';
import { findCopy, isOffsite, snapshotNameOf } from '../../../etcd/client/offsite/open.ts';
import { copySnapshot } from '../../../etcd/client/snapshot/copy.ts';
import { withScratch } from '../../../etcd/client/snapshot/scratch.ts';
import { readCommand } from '../../../host/read-command.ts';
import { MAKE_PRIVATE_DIRECTORY } from '../../../host/scripts/move-data.ts';
import { runChecked } from '../../common/run-checked.ts';
import { controlHostOf, passedOverField, sourceParams, withCopy } from './snapshot-source.ts';

const params = closedObject({ ...sourceParams.properties });

const returns = Type.Object({
  changed: Type.Literal(false),
  path: Type.String({ description: 'The snapshot on the host; `snapshot` itself if that is no off-site copy.' }),
  passed_over: passedOverField,
});

export const etcdOffsiteFetch = act<typeof params, typeof returns>({
  name: 'etcd_offsite_fetch',
  guarded: false,
  summary: 'Fetches the snapshot of an off-site copy into a directory of the host.',
  description: [
    'The copy is decrypted on the head node, or else on this machine, which needs age, rclone and the key. Only its snapshot is kept, in the',
    'folder `offsite` of `directory`, and a file that is there already is used again. That counts as no change, so that a plan can read the file.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'The newest copy',
      yaml: '- etcd_offsite_fetch:\n    snapshot: offsite:etcd\n    offsite_key: /root/offsite.key\n    directory: /var/backups/etcd',
    },
  ],
  warning: ({ passed_over }) => passed_over || undefined,
  repeat: () => 'safe',
  changes: () => 'no',
  risks: noRisks,
  async apply(host, given) {
    const isOnHost = given.snapshot === '' || (given.snapshot.startsWith('/') && !isOffsite(given.snapshot, ''));
    if (isOnHost) return { changed: false, path: given.snapshot, passed_over: '' };
    const { path: snapshot, passedOver = '' } = await findCopy(controlHostOf(host), given.snapshot);
    const parent = posix.join(given.directory, 'offsite');
    const path = posix.join(parent, snapshotNameOf(snapshot));
    const result = { changed: false, path, passed_over: passedOver } as const;
    if ((await host.read(readCommand(['test', '-f', path]))).code === 0) return result;
    await withCopy(host, { ...given, snapshot }, async copy => {
      await runChecked(host, ['sh', '-c', MAKE_PRIVATE_DIRECTORY, 'sh', parent]);
      await withScratch(host, { parent, bytes: copy.size }, async directory => {
        const partial = posix.join(directory, 'snapshot');
        await copySnapshot(copy, { host, path: partial }, copy.size);
        await runChecked(host, ['mv', '-T', '--', partial, path]);
      });
    });
    return result;
  },
});
