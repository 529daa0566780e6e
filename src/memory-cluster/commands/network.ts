// Simulates the programs that connect to other hosts.

import { CONNECTING, PORT_OPEN } from '../../host/read-command.ts';
import { WANTED_LINES } from '../../host/scripts/follow-paths.ts';
import { isLoopback, type Server } from '../etcd.ts';
import type { Machine } from '../machine.ts';
import { handshakeError, tlsAt } from '../tls.ts';
import { comingRestarts } from './coming-restarts.ts';
import { pages } from './pages.ts';
import { failed, lines, optionsOf, type Program, type Shell, succeedsIf, unknown } from './program.ts';

function reached(host: string, { cluster, machine }: Shell): Machine | undefined {
  const other = isLoopback(`//${host}:`) ? machine : cluster.findMachine(host);
  return other === machine || (other?.isReachable && !machine.isCut) ? other : undefined;
}

function closedPortsOf({ name, isClientPortClosed }: Machine, { cluster }: Shell): readonly string[] {
  const ports = isClientPortClosed ? ['2379'] : [];
  return cluster.etcd.closedPeerPorts.has(name) ? [...ports, '2380'] : ports;
}

/** The URL at which a process of etcd listens for connections to this host and port. */
function listenerAt(host: string, port: string, shell: Shell): string | undefined {
  const isHere = isLoopback(`//${host}:`);
  const target = reached(host, shell);
  if (target && target !== shell.machine && closedPortsOf(target, shell).includes(port)) return undefined;
  return target?.server?.settings.listenUrls.find(
    url => url.endsWith(`:${port}`) && (url.includes('//0.0.0.0:') || isLoopback(url) === isHere),
  );
}

/** Returns the etcd process that serves a client or peer URL. */
export function serverAt(url: string, shell: Shell): Server | undefined {
  const { protocol, hostname, port } = new URL(url);
  return listenerAt(hostname, port, shell)?.startsWith(protocol) ? reached(hostname, shell)?.server : undefined;
}

/** Simulates the script that lists what surrounds etcd, of which the model has only the firewall. */
export const listSurroundings: Program = (_, shell) => {
  const ports = closedPortsOf(shell.machine, shell);
  return lines(['== nftables', ...ports.map(port => `|inet filter input tcp dport ${port} reject`)]);
};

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
  return { ...failed(124), stdout: `${CONNECTING}\n` };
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

function wantedLines(names: readonly string[], server: Server, { cluster }: Shell): string {
  if (!server.isReady) return '';
  const all = names.flatMap(name => (pages[`/${name}`] ?? unknown('page'))(server, cluster.etcd).split('\n'));
  return `| ${all.filter(line => line.match(WANTED_LINES)).join(' | ')}`;
}

/** Simulates the script that tests connections to etcd URLs. */
export const followPaths: Program = (words, shell) => {
  const follow = ([url = '', authority = '', cert = '', key = '']: readonly string[]): string => {
    if (url === 'files') return shell.machine.disk.find(cert) && shell.machine.disk.find(key) ? '| files intact' : '';
    const { protocol, hostname, port, origin, hash } = new URL(url);
    const server = serverAt(url, shell);
    if (!server)
      return listenerAt(hostname, port, shell)
        ? '35 wrong version number'
        : `7 Failed to connect to ${hostname} port ${port}`;
    const tls = protocol === 'https:' ? tlsAt(shell.cluster.machine(server.host.name), origin) : undefined;
    const error = tls && handshakeError(shell.machine.disk, { authority, cert, key }, tls);
    return error ?? (hash === '' ? '0 http=200' : wantedLines(hash.slice(1).split(','), server, shell));
  };
  const paths = lines(Array.from({ length: words.length / 4 }, (_, i) => `${i} ${follow(words.slice(4 * i))}`));
  return words.at(-4) === 'files' ? paths + comingRestarts(shell, false) : paths;
};
