import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { type Client, describeFailure, openClient } from '../../etcd/client/client.ts';
import { readLock } from '../../etcd/client/lock/key.ts';
import { readStatus } from '../../etcd/client/reads.ts';
import { ENVIRONMENT_MODULE } from '../../etcd/client/schemas.ts';
import { databaseStatus } from '../../etcd/client/snapshot/check.ts';
import type { MemberStatus } from '../../etcd/model/cluster.ts';
import { COPY_STATUS, readCommand } from '../../host/read-command.ts';
import { PATH } from '../paths.ts';
import { modifiedAt } from './written-at.ts';

const params = Type.Object(
  {
    data_dir: Type.String({ ...PATH, default: '/var/lib/etcd', description: "etcd's data directory." }),
    environment_module: ENVIRONMENT_MODULE,
  },
  { additionalProperties: false },
);

const returns = Type.Object({
  host: Type.String(),
  revision: Type.Integer({
    description: 'The last revision in the data; 0 if there is no data, -1 if the revision is unknown.',
  }),
  written_at: Type.String({
    description: "When etcd last wrote the data, such as 2026-04-01 08:30:00 UTC; '' if there is none.",
  }),
});

/** etcdctl waits forever for a database that a running etcd has locked. */
const READ_LIMIT_MS = 10_000;

export const etcdDataCheck = observe<typeof params, typeof returns>({
  name: 'etcd_data_check',
  foresees: true,
  readsData: true,
  summary: "Finds out how recent etcd's data on a host is, whether etcd runs there or not.",
  description: [
    'A running member is asked for its revision, which needs no quorum. Otherwise its database is read. A member that waits for a quorum answers no requests',
    'and locks its database. A small database is then read from a copy, so that the empty database of a reinstalled member does not count as new data. For a',
    'large one, only the modification time is known.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'What would be lost if a snapshot were restored?',
      yaml: ['- etcd_data_check:', '  delegate_to: node001', '  register: held'].join('\n'),
    },
  ],
  async observe(probe, { data_dir, environment_module }) {
    const path = posix.join(data_dir, 'member/snap/db');
    const written_at = await modifiedAt(probe, path);
    const revision = written_at === '' ? 0 : await revisionOf(probe, environment_module, path);
    return { host: probe.name, revision, written_at };
  },
});

async function revisionOf(probe: Probe, environment_module: string, path: string): Promise<number> {
  try {
    const client = await openClient(probe, accessOf(probe, { environment_module }));
    const status = await readStatus(client, client.endpoints);
    if ('value' in status) return await withoutLock(client, status.value);
    const read = (argv: readonly string[]) => probe.read(readCommand(argv, { timeoutMs: READ_LIMIT_MS }));
    const readCopy = async ([tool = '']: readonly string[]) => await read(['sh', '-c', COPY_STATUS, 'sh', path, tool]);
    // Try the copy first: if etcd has locked the database, reading it directly only ends with the timeout.
    const found = (await databaseStatus(client, path, readCopy)) ?? (await databaseStatus(client, path, read));
    return found?.revision ?? -1;
  } catch (error) {
    if (error instanceof Failure && error.code !== 'unreachable' && error.code !== 'interrupted') return -1;
    throw error;
  }
}

/** A run that may change members writes its lock before its first task, which makes no data newer. Without a leader there is none. */
async function withoutLock(client: Client, { revision, leaderId }: MemberStatus): Promise<number> {
  if (leaderId === undefined) return revision;
  try {
    const lock = await readLock(client);
    return lock?.holder && lock.modRevision === revision ? revision - 1 : revision;
  } catch (error) {
    describeFailure(error);
    return revision;
  }
}
