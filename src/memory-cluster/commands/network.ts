// Simulates the programs that connect to other hosts.
import { PORT_OPEN } from '../../host/read-command.ts';
import { bytesInUse } from '../database.ts';
import { type Etcd, idOf, isLoopback, type Server } from '../etcd.ts';
import type { Machine } from '../machine.ts';
import { handshakeError, tlsAt } from '../tls.ts';
import { failed, lines, optionsOf, type Program, type Shell, succeedsIf, unknown } from './program.ts';

function reached(host: string, { cluster, machine }: Shell): Machine | undefined {
  const other = isLoopback(`//${host}:`) ? machine : cluster.findMachine(host);
  return other === machine || (other?.isReachable && !machine.isCut) ? other : undefined;
}

/** The URL at which a process of etcd listens for connections to this host and port. */
function listenerAt(host: string, port: string, shell: Shell): string | undefined {
  const isHere = isLoopback(`//${host}:`);
  return reached(host, shell)?.server?.settings.listenUrls.find(
    url => url.endsWith(`:${port}`) && (url.includes('//0.0.0.0:') || isLoopback(url) === isHere),
  );
}

/** Returns the etcd process that serves a client or peer URL. */
export function serverAt(url: string, shell: Shell): Server | undefined {
  const { protocol, hostname, port } = new URL(url);
  return listenerAt(hostname, port, shell)?.startsWith(protocol) ? reached(hostname, shell)?.server : undefined;
}

export const getent: Program = (words, { cluster }) => {
  const [, name = ''] = optionsOf(words, '').operands;
  const address = cluster.findMachine(name)?.address;
  return address === undefined ? failed(2) : `${address} STREAM ${name}\n`;
};

/**
 * Simulates `timeout`, but only for the port test. An unreachable host times out instead of refusing the connection.
 */
export const timeout: Program = async ([seconds, , , script, , host = '', port = ''], shell) => {
  if (script !== PORT_OPEN) unknown('command');
  if (reached(host, shell)) return succeedsIf(listenerAt(host, port, shell) !== undefined);
  await shell.wait(Number(seconds));
  return failed(124);
};

export const ssh: Program = (words, shell) => {
  const [host = '', ...command] = optionsOf(words, 'o=').operands;
  if (command.join(' ') !== 'true') unknown('command');
  return reached(host, shell) ? '' : failed(255, `ssh: connect to host ${host} port 22: No route to host`);
};

export const curl: Program = (words, shell) => {
  const [url = ''] = optionsOf(words, 'q disable silent show-error fail http1.1 max-time= cacert= cert= key=').operands;
  const { pathname } = new URL(url);
  const refused = failed(7, `curl: (7) Failed to connect to ${url}`);
  if (pathname === '/readyz') return shell.cluster.isApiServerReady ? 'ok' : refused;
  const page = pages[pathname] ?? unknown('page');
  const server = serverAt(url, shell);
  return server?.isReady ? page(server, shell.cluster.etcd) : refused;
};

const pages: Readonly<Record<string, (server: Server, etcd: Etcd) => string>> = {
  '/version': ({ settings }) => JSON.stringify({ etcdserver: settings.version }),
  '/metrics': (server, etcd) => {
    const { log, database } = server.data;
    const connected = etcd.peersOf(server).map(idOf);
    const peers = log.members.filter(({ id }) => id !== log.memberId);
    return lines([
      ...peers.map(
        ({ id }) =>
          `etcd_network_active_peers{Local="${log.memberId}",Remote="${id}"} ${Number(connected.includes(id))}`,
      ),
      `etcd_mvcc_db_total_size_in_bytes ${database.fileBytes.toExponential()}`,
      `etcd_mvcc_db_total_size_in_use_in_bytes ${bytesInUse(database).toExponential()}`,
      `etcd_server_quota_backend_bytes ${server.settings.quotaBytes.toExponential()}`,
    ]);
  },
  '/debug/vars': (server, etcd) => {
    const { leader, data } = server;
    const commit = data.log.index;
    if (leader?.server !== server)
      return JSON.stringify({ 'raft.status': { raftState: 'StateFollower', commit, progress: {} } });
    const connected = etcd.peersOf(server).map(idOf);
    const progress = data.log.members.map(({ id }) => {
      const match = leader.matches.get(id) ?? 0;
      return [id, { match, next: match + 1, state: connected.includes(id) ? 'StateReplicate' : 'StateProbe' }];
    });
    return JSON.stringify({
      'raft.status': { raftState: 'StateLeader', commit, progress: Object.fromEntries(progress) },
    });
  },
};

/** Simulates the script that tests connections to etcd URLs. */
export const followPaths: Program = (words, shell) => {
  const follow = ([url = '', authority = '', cert = '', key = '']: readonly string[]): string => {
    const { protocol, hostname, port } = new URL(url);
    const server = serverAt(url, shell);
    if (!server)
      return listenerAt(hostname, port, shell)
        ? '35 wrong version number'
        : `7 Failed to connect to ${hostname} port ${port}`;
    const tls = protocol === 'https:' ? tlsAt(shell.cluster.machine(server.host.name), url) : undefined;
    return (tls && handshakeError(shell.machine.disk, { authority, cert, key }, tls)) ?? '0 http=200';
  };
  return lines(Array.from({ length: words.length / 4 }, (_, i) => `${i} ${follow(words.slice(4 * i))}`));
};
