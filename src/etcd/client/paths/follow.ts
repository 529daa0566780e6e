// Tries the connections that members and clients make, from their own hosts and with their own certificates.

import type { Probe } from '../../../core/host.ts';
import { rethrowUnlessFailure } from '../../../core/limits/or-nothing.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import type { ComingRestart } from '../../../core/platform/coming-restart.ts';
import type { CertificateFiles } from '../../../core/platform/settings.ts';
import { parseComingRestarts } from '../../../host/coming-restarts.ts';
import { readCommand } from '../../../host/read-command.ts';
import { FOLLOW_PATHS } from '../../../host/scripts/follow-paths.ts';
import { isTimeout } from '../../../host/timeouts.ts';
/**
 * The first stage at which a connection fails, as seen from the source host. `unknown` means that it could not be
 * tested, and `own-files` that the caller's certificate, key or authority cannot be loaded.
 */
export type PathEnd =
  | 'own-files'
  | 'name'
  | 'connection'
  | 'scheme'
  | 'server-rejected'
  | 'client-rejected'
  | 'answer'
  | 'unknown'
  | 'open';

export interface Route {
  /**
   * The kind of caller whose connection is tested. `client` is etcdctl on a member's host. `outside` is a host without
   * certificates, which only tests whether it can connect.
   */
  readonly user: 'peer' | 'client' | 'api-server' | 'outside';
  readonly url: string;
  /** The member that should answer; undefined if the URL is not that of a member. */
  readonly memberId?: string | undefined;
  readonly files?: Partial<CertificateFiles> | undefined;
}

interface PageRequest extends Route {
  readonly pages?: readonly string[];
}

export interface Path extends Route {
  /** Set if the test has timed out on its host, so that the connection is not measured. */
  readonly isLate?: true;
  readonly from: string;
  readonly end: PathEnd;
  /** The error message from curl and the kernel. */
  readonly message: string;
  /** The address to which the URL's host name resolves on the source host. */
  readonly address?: string | undefined;
  /** True if the connection failed, and the source host takes that address for one of its own. */
  readonly staysLocal?: boolean;
  /** The Ethernet address to which the source host sent the packets of a failed connection. */
  readonly neighbour?: string | undefined;
  /** The other URLs of the same member that cannot be reached, although this one can. */
  readonly deadUrls?: readonly string[] | undefined;
  /** True if the target's process, which ran when its node was examined, was gone after this connection had failed. */
  readonly hasEnded?: boolean;
  /** The kernel's reason for a connection that could not be opened. */
  readonly reason?: string | undefined;
}

/** The message with which curl gives up on the lookup of a name. */
export const LOOKUP_TIMEOUT = 'Resolving timed out';

/** The message of a path whose test did not end in time. */
export const NO_RESULT = 'no result';

export const isBroken = ({ end }: Path): boolean => end !== 'open' && end !== 'unknown';

/** True if the connection has failed before any certificate was needed. */
export const isUnconnected = ({ end }: Path): boolean => end === 'name' || end === 'connection';

/** True if the packets of a connection did not get as far as the target's port, so that a listener would not have helped. */
export const isUndelivered = ({ end, reason = '', message }: Path): boolean =>
  end === 'connection' && /No route to host|is unreachable|no usable route/.test(`${reason} ${message}`);

export const isHttp = (url: string): boolean => /^https?:$/.test(URL.parse(url)?.protocol ?? '');

/** Returns the lines that `FOLLOW_PATHS` prints: none if it cannot be run, and undefined if it times out. */
async function runScript(
  host: Probe,
  routes: readonly PageRequest[],
  moreWords: readonly string[] = [],
): Promise<readonly string[] | undefined> {
  if (routes.length === 0) return [];
  const words = routes.flatMap(({ url, files, pages }) => [
    new URL(url).origin + (pages ? `#${pages.join(',')}` : ''),
    files?.authority ?? '',
    files?.cert ?? '',
    files?.key ?? '',
  ]);
  const command = readCommand(['sh', '-c', FOLLOW_PATHS, 'paths', ...words, ...moreWords], {
    timeoutMs: LIMITS.read.ms,
  });
  try {
    return (await host.read(command)).stdout.split('\n');
  } catch (error) {
    rethrowUnlessFailure(error);
    return isTimeout(error) ? undefined : [];
  }
}

/** A running etcd and its files. */
export interface OpenFiles {
  readonly pid: number;
  readonly database: string;
  readonly walDir: string;
}

interface Pages {
  /** The `WANTED_LINES` of each route's pages as one text, which lacks those of a page that did not arrive. */
  readonly texts: readonly string[];
  /** True if the host's etcd was asked about, and none of the files that it has open was deleted or moved. */
  readonly areFilesIntact: boolean;
  /** Undefined unless the host's etcd was asked about, and the host has answered. */
  readonly comingRestarts: readonly ComingRestart[] | undefined;
}

/** Requests pages over one new connection for each route. The same single command can check the host's own `etcd`. */
export async function requestPages(host: Probe, requests: readonly PageRequest[], etcd?: OpenFiles): Promise<Pages> {
  const ofFiles = etcd && ['files', String(etcd.pid), etcd.database, etcd.walDir];
  const output = (await runScript(host, requests, ofFiles)) ?? [];
  const pages = output.map(line => line.split(' | '));
  const textAt = (i: number): string =>
    pages.flatMap(([number, ...lines]) => (number === String(i) ? lines : [])).join('\n');
  return {
    texts: requests.map((_, i) => textAt(i)),
    areFilesIntact: textAt(requests.length) === 'files intact',
    comingRestarts: parseComingRestarts(output.join('\n')),
  };
}

/** Tests all the given connections from one host, using a single command. */
export async function followRoutes(host: Probe, given: readonly Route[]): Promise<readonly Path[]> {
  const routes = given.filter(({ url }) => isHttp(url));
  const lines = await runScript(host, routes);
  return routes.map((route, i) => ({
    ...route,
    from: host.name,
    ...parseAttempt(lines?.find(line => line.startsWith(`${i} `)) ?? '', route.url),
    ...(lines ? {} : { isLate: true }),
  }));
}

/** Returns the peer URLs to which the host cannot connect. It needs no certificate for that. */
export async function closedPeerUrls(host: Probe, urls: readonly string[]): Promise<readonly string[]> {
  const routes = urls.map((url): Route => ({ user: 'outside', url }));
  return (await followRoutes(host, routes)).filter(isUnconnected).map(({ url }) => url);
}

/** Parses one line of the output of `FOLLOW_PATHS`. */
export function parseAttempt(line: string, url: string): Omit<Path, keyof Route | 'from'> {
  const [, status, ...words] = line.split(' ');
  if (status === '127') return { end: 'unknown', message: 'curl is not installed' };
  const [error = ''] = words.join(' ').split(/ More details here| ?http=/);
  const refusal = /route=RTNETLINK answers: (.*)/.exec(line)?.[1];
  const message = error.replace(/^curl: \(\d+\) /, '').replace(/ after \d+ m\w+/, '') || NO_RESULT;
  return {
    end: endOf(Number(status), line, url),
    message: refusal === undefined ? message : `${message}; the host has no usable route there (${refusal})`,
    address: /(?:address|resolved)=([\da-f.:]+)/.exec(line)?.[1],
    staysLocal: line.includes(' route=local '),
    neighbour: / neighbour=([\da-f:]{17}) /.exec(line)?.[1],
    reason: / errno=(.+) resolved=/.exec(line)?.[1],
  };
}

/** How the releases of OpenSSL, and NSS, report an answer in plain text. */
const NO_TLS = /wrong version number|packet length too long|unknown protocol|maximum permissible length/;

/** Determines at which step a connection failed. `status` is the exit status of curl. */
function endOf(status: number, line: string, url: string): PathEnd {
  const isPlain = url.startsWith('http:');
  switch (status) {
    case 0:
      return isPlain && line.includes('http=400') ? 'scheme' : 'open';
    case 6:
      return 'name';
    case 7:
      return 'connection';
    case 28:
      if (line.includes(LOOKUP_TIMEOUT)) return 'name';
      return line.includes(' connects ') ? 'answer' : 'connection';
    case 58:
      // With NSS, curl has the same status if the server rejects the certificate.
      return /peer (cannot verify|rejected) your certificate/i.test(line) ? 'client-rejected' : 'own-files';
    case 77:
      return 'own-files';
    case 51:
    case 60:
      return 'server-rejected';
    case 1:
    case 16:
    case 35:
    case 52:
    case 55:
    case 56:
      return isPlain || NO_TLS.test(line) ? 'scheme' : 'client-rejected';
    default:
      return 'unknown';
  }
}
