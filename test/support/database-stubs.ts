// A database on a scripted host, which quorate reads page by page.
import { FILE_BYTES } from '../../src/host/read-command.ts';
import { PAGE_BYTES, pagesOf } from '../../src/memory-cluster/commands/bolt.ts';
import { type Database, EMPTY_DATABASE, withKey } from '../../src/memory-cluster/database.ts';

const MEMBER = { id: 'a1', name: 'node001', peerUrls: ['https://10.141.0.1:2380'], clientUrls: [], isLearner: false };

/** One key was written in each revision. Databases with the same `history` agree as far as both go. */
export function databaseAt(revision: number, history = 'production'): Database {
  let database: Database = { ...EMPTY_DATABASE, members: [MEMBER] };
  while (database.revision < revision) database = withKey(database, `key-${database.revision}`, history);
  return database;
}

export function databaseStubs(path: string, database: Database): Record<string, string> {
  const bytes = pagesOf(database);
  const pages = Array.from({ length: bytes.length / PAGE_BYTES }, (_, page) => page * PAGE_BYTES);
  const reads = [16, ...pages].flatMap(position => pages.map(length => [position, length] as const));
  return Object.fromEntries(
    reads.map(([position, length]) => [
      `sh -c ${FILE_BYTES} sh ${path} ${position} ${length}`,
      bytes.subarray(position, position + length).toString('base64'),
    ]),
  );
}

/** Stubs a file that is not a database. */
export const unreadableDatabase = (path: string) => ({ [`sh -c ${FILE_BYTES} sh ${path} 16 8192`]: '' });

/** Stubs the `stat` call with which quorate checks whether a file has changed since it was read. */
export const fileStateStub = (path: string) => ({ [`stat -L --format=%d %i %s %z -- ${path}`]: '1 1 20512 0\n' });
