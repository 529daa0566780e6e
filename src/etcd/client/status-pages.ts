import type { Out } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { mapIn } from '../../core/value.ts';
import { readCommand } from '../../host/read-command.ts';
import type { MemberStatus } from '../model/cluster.ts';
import { type Client, curlArgv } from './client.ts';
import { numberIn, parseEtcdJson, textIn } from './json.ts';

/**
 * Reads a member's status from `/debug/vars` and `/metrics`, which need no login. Returns undefined if they are not
 * served at this URL.
 */
export async function readStatusPages(
  client: Client,
  url: string,
): Promise<Omit<MemberStatus, 'clusterId'> | undefined> {
  const read = async (page: 'debug/vars' | 'metrics'): Promise<string> => (await readPage(client, url, page)).stdout;
  const [variables, metrics] = await Promise.all([read('debug/vars'), read('metrics')]);
  const raft = mapIn(mapIn(parseEtcdJson(variables))['raft.status']);
  const version = /^etcd_server_version\{server_version="([^"\n]+)"\}/m.exec(metrics)?.[1];
  if (raft.id === undefined || version === undefined) return undefined;
  const lines = metrics.split('\n');
  const metric = (name: string): number => Number(lines.find(line => line.startsWith(`${name} `))?.split(' ')[1] ?? 0);
  const leaderId = textIn(raft.lead);
  return {
    memberId: textIn(raft.id),
    role: metric('etcd_server_is_learner') === 1 ? 'learner' : 'voter',
    leaderId: leaderId !== '0' ? leaderId : undefined,
    version,
    dbSizeBytes: metric('etcd_mvcc_db_total_size_in_bytes'),
    dbInUseBytes: metric('etcd_mvcc_db_total_size_in_use_in_bytes'),
    revision: metric('etcd_debugging_mvcc_current_revision'),
    raftTerm: numberIn(raft.term),
    raftIndex: numberIn(raft.commit),
    raftAppliedIndex: numberIn(raft.applied),
  };
}

/** Fetches an HTTP page from a member. The caller must check the exit status. */
export function readPage(client: Client, url: string | undefined, page: 'debug/vars' | 'metrics'): Promise<Out> {
  return client.probe.read(readCommand(curlArgv(client, url, page), { timeoutMs: LIMITS.read.ms }));
}
