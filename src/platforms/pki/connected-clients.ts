// Finds the clients of etcd whose files a rotation does not update, by their open connections.

import { withoutReadCache } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { LIST_CONNECTIONS } from '../../host/scripts/tls.ts';
import { urlsOf } from './handshake.ts';
import type { Holder } from './holders.ts';

interface Connection {
  /** The end on the host that was asked, as `ADDRESS:PORT`. */
  readonly near: string;
  readonly far: string;
  readonly pid: number;
  readonly program: string;
  /** The file of authorities that the command line of etcdctl or curl names. */
  readonly authority: string;
}

/**
 * Describes the clients that are connected to the members and are not etcd itself, a known API server, or an etcdctl or
 * curl with one of the known files of authorities. A member whose connections cannot be listed is described too.
 */
export async function findUnknownClients(holders: readonly Holder[], members: readonly string[]): Promise<string[]> {
  const servers = holders.filter(({ probe }) => members.includes(probe.name));
  const ports = [...new Set(servers.flatMap(clientPortsOf))];
  if (ports.length === 0) return [];
  const list = async (hosts: readonly Holder[]) => await Promise.all(hosts.map(one => listConnections(one, ports)));
  const incoming = (lists: readonly (readonly Connection[] | undefined)[]): readonly Connection[] =>
    lists.flatMap(found => found ?? []).filter(({ near }) => ports.includes(portOf(near)));

  // The members are asked before and after the clients' hosts, so that a connection that was not found at its source
  // has not merely ended. quorate's own commands make many short ones.
  const before = await list(servers);
  const atSources = await list(holders);
  const after = incoming(await list(servers));
  const lasting = incoming(before).filter(one => after.some(({ near, far }) => near === one.near && far === one.far));
  const unknown = lasting.flatMap(({ near, far }) => {
    const sources = holders.flatMap((holder, at) =>
      (atSources[at] ?? []).filter(one => one.near === far && one.far === near).map(source => ({ holder, source })),
    );
    if (sources.some(({ holder, source }) => isKnown(source, holder))) return [];
    const [first] = sources;
    const address = far.slice(0, far.lastIndexOf(':'));
    return first?.source.program ? `${address} (${first.source.program} on ${first.holder.probe.name})` : address;
  });
  const unlisted = servers.filter((_, at) => before[at] === undefined);
  return [
    ...new Set(unknown.toSorted()),
    ...unlisted.map(({ probe }) => `possibly some of ${probe.name}, where \`ss\` cannot list connections`),
  ];
}

const clientPortsOf = ({ settings }: Holder): readonly string[] =>
  settings
    ? urlsOf(settings, 'clients').flatMap(({ protocol, port }) => (protocol === 'https:' ? port || '443' : []))
    : [];

const portOf = (end: string): string => end.slice(end.lastIndexOf(':') + 1);

function isKnown(
  { pid, program, authority }: Connection,
  { settings, apiServer, files, memberTrust }: Holder,
): boolean {
  if (program === 'etcd') return settings !== undefined;
  if (apiServer?.pid === pid) return true;
  return memberTrust.includes(authority) || files.some(({ path }) => path === authority);
}

async function listConnections(
  { probe }: Holder,
  ports: readonly string[],
): Promise<readonly Connection[] | undefined> {
  const { code, stdout } = await withoutReadCache(probe).read(
    readCommand(['sh', '-c', LIST_CONNECTIONS, 'list', ...ports]),
  );
  if (code !== 0) return undefined;
  // A listener on all addresses shows an IPv4 address in its IPv6 form.
  const lines = stdout.replace(/\[?::ffff:([\d.]+)\]?/g, '$1').split('\n');
  return lines.filter(Boolean).map(line => {
    const [near = '', far = '', pid, program = '', authority = ''] = line.split(' ');
    return { near, far, pid: Number(pid), program, authority };
  });
}
