// A running etcd reuses the pages of its database, so a reader without its lock sees damage where there is none.
import { Failure } from '../../core/failure.ts';
import type { DatabaseFile } from '../../etcd/model/contents/scan.ts';
import { readHeader } from '../../etcd/model/database/bolt.ts';
import type { Origin, Reader } from './reader.ts';

/** Lets `read` read the file. Throws Failure `task-failed` if it is a database that was written meanwhile. */
export async function unlessInUse<T>(file: DatabaseFile, origin: Origin, read: Reader<T>): Promise<T> {
  if (origin.hasChecksum) return await read(file, origin);
  const { transaction } = await readHeader(file.readAt);
  const reading = read(file, origin);
  await Promise.allSettled([reading]);
  if ((await readHeader(file.readAt)).transaction === transaction) return await reading;
  throw new Failure(
    'task-failed',
    `${origin.name} is being written by a running etcd, so it cannot be read as a file`,
    {
      choices: [
        { purpose: 'Inspect a snapshot of it instead', command: 'quorate inspect live' },
        { purpose: 'Without an inventory, save one with', command: 'etcdctl snapshot save FILE' },
      ],
    },
  );
}
