import { posix } from 'node:path';
import { ETCD_GROUP } from '../../core/cluster.ts';
import type { Advice } from '../../core/commands/advice.ts';
import { Failure, Unreachable } from '../../core/failure.ts';
import type { ClusterAccess } from '../../core/guard.ts';
import type { Host, Out, Probe } from '../../core/host.ts';
import { orNothing, rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { moduleSubstitutes, shellQuote } from '../../core/manual-steps.ts';
import { storeIn } from '../../core/survey/cluster-cache.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { longCachedRead } from '../../host/read-cache.ts';
import { CURL, MODULE_ENVIRONMENT, readCommand, WITHOUT_PROXY } from '../../host/read-command.ts';
import { readWithRetry } from '../../host/timeouts.ts';
import { clusterAt, undecidedCluster } from './access.ts';
import { loginVariables, readHostAccess } from './host-access.ts';

/**
 * The settings for running etcdctl on one host. They are passed as flags, because etcdctl rejects a setting given as
 * both a variable and a flag.
 */
export interface Client {
  readonly probe: Probe;
  readonly etcdctl: string;
  /** With an environment module, the endpoint of the host's own member. */
  readonly endpoints: readonly string[];
  readonly tls: {
    readonly cacert?: string | undefined;
    readonly cert?: string | undefined;
    readonly key?: string | undefined;
  };
  /** Set on a node that could run a member, but has neither one nor the means to reach one. */
  readonly isSpare?: true;
  /** Set if the host's settings of etcd stand in for an environment module that is missing or sets no endpoints. */
  readonly isWithoutModule?: true;
  /** The environment variables that pass the user and password to every etcdctl command that contacts a member. */
  readonly login?: Readonly<Record<string, string>> | undefined;
}

/**
 * Creates an etcdctl client for the probe's host. The environment module is remembered, because loading it in a login
 * shell takes about 110 ms. Throws Failure `task-failed` if neither the module nor the host's own etcd shows how
 * to reach a member, and passes on errors from `read`.
 */
export async function openClient(probe: Probe, access: ClusterAccess): Promise<Client> {
  if (access.endpoints) return clientWith(probe, access);
  if (access.group !== undefined) return await clientBySettings(probe, access);
  const { module } = access;
  if (module === undefined) throw undecidedCluster(probe);
  try {
    const environment = await longCachedRead(probe, 'layout', `environment ${module}`, () => loadModule(probe, module));
    return fromEnvironment(probe, access, module, environment);
  } catch (error) {
    rethrowUnlessFailure(error);
    if (error.code !== 'task-failed' || !isHostOfCluster(probe, access)) throw error;
    const hostAccess = await orNothing(() => readHostAccess(probe));
    if (!hostAccess?.endpoints.some(url => url !== DEFAULT_CLIENT_URL)) throw error;
    const client = clientWith(probe, { ...hostAccess, ...access });
    storeIn(probe.clusterCache, moduleSubstitutes).set(probe.name, exportCommand(client));
    return { ...client, isWithoutModule: true };
  }
}

/** Returns the shell command after which a plain `etcdctl` acts like this client. */
function exportCommand({ etcdctl, endpoints, tls }: Client): string {
  const settings = Object.entries(withoutUndefined({ api: '3', endpoints: endpoints.join(','), ...tls }));
  const variables = settings.map(([name, value]) => `ETCDCTL_${name.toUpperCase()}=${shellQuote(value)}`);
  const path = posix.isAbsolute(etcdctl) ? [`PATH=${shellQuote(posix.dirname(etcdctl))}:"$PATH"`] : [];
  return ['export', ...path, ...variables].join(' ');
}

/** An etcd that has only this URL was started by a package, and is not a member of the site's cluster. */
const DEFAULT_CLIENT_URL = 'http://localhost:2379';

/** False if the host's etcd may belong to a different cluster, for example if the cluster's name is misspelt. */
function isHostOfCluster(probe: Probe, access: ClusterAccess): boolean {
  const cluster = clusterAt(probe, access);
  if (!cluster || (cluster.isAssumed && !cluster.isDefault)) return false;
  return probe.clusters.every(other => other === cluster || !probe.group(other.group).includes(probe.name));
}

function clientWith(probe: Probe, access: ClusterAccess): Client {
  const { endpoints = [], etcdctl = 'etcdctl', cacert, cert, key } = access;
  const login = loginVariables(probe);
  return { probe, etcdctl, endpoints, tls: { cacert, cert, key }, login };
}

/**
 * Creates a client from the host's etcd settings. If no etcd is found there, it tries the environment module `etcd`.
 */
async function clientBySettings(probe: Probe, access: ClusterAccess): Promise<Client> {
  const hostClient = clientWith(probe, { ...(await readHostAccess(probe)), ...access });
  if (hostClient.endpoints.length > 0 || !probe.platform.mayHaveModules) return hostClient;
  const environment = await longCachedRead(probe, 'layout', 'any environment', () =>
    orNothing(() => loadModule(probe, 'etcd')),
  );
  return environment ? fromEnvironment(probe, access, 'etcd', environment) : hostClient;
}

async function loadModule(probe: Probe, module: string): Promise<ReadonlyMap<string, string>> {
  // If the default cluster name is only assumed, fall back to the host's own module.
  const { access, isAssumed, isDefault } = probe.cluster;
  const modules = isAssumed && isDefault && module === access.module ? [module, 'etcd'] : [module];
  const out = await readWithRetry(
    probe,
    readCommand(['bash', '-lc', MODULE_ENVIRONMENT, 'bash', ...modules], { timeoutMs: LIMITS.login.ms }),
  );
  if (out.code !== 0) throw noModule(probe.name, module, lastLine(out.stderr));
  const pairs = out.stdout.split('\0').flatMap((line): [string, string][] => {
    const at = line.indexOf('=');
    return at > 0 ? [[line.slice(0, at), line.slice(at + 1)]] : [];
  });
  return new Map(pairs);
}

function fromEnvironment(
  probe: Probe,
  access: ClusterAccess,
  module: string,
  environment: ReadonlyMap<string, string>,
): Client {
  const endpoints = environment.get('ETCDCTL_ENDPOINTS')?.split(',').filter(Boolean) ?? [];
  if (endpoints.length === 0) throw noModule(probe.name, module, 'it sets no ETCDCTL_ENDPOINTS');
  const etcdctl = access.etcdctl ?? environment.get('QUORATE_ETCDCTL');
  if (!etcdctl) throw noModule(probe.name, module, 'it provides no etcdctl');
  const [cacert, cert, key] = ['CACERT', 'CERT', 'KEY'].map(name => environment.get(`ETCDCTL_${name}`));
  return {
    probe,
    etcdctl,
    endpoints,
    tls: { cacert: cacert || undefined, cert: cert || undefined, key: key || undefined },
  };
}

function noModule(host: string, module: string, why: string): Failure {
  return new Failure(
    'task-failed',
    `${host}: the environment module ${module} cannot be used: ${why}`,
    howToFindEtcdctl(host),
  );
}

/** Returns the flags of etcdctl for the TLS files that are set. */
export function tlsFlags({ cacert, cert, key }: Client['tls']): readonly string[] {
  return Object.entries(withoutUndefined({ cacert, cert, key })).map(([flag, path]) => `--${flag}=${path}`);
}

/** Builds an etcdctl command line. Without `timeoutS`, etcdctl's default applies. */
export function etcdctlArgv(
  client: Client,
  words: readonly string[],
  options: { readonly endpoints?: readonly string[]; readonly timeoutS?: number } = {},
): readonly string[] {
  return [
    client.etcdctl,
    `--endpoints=${(options.endpoints ?? client.endpoints).join(',')}`,
    ...tlsFlags(client.tls),
    ...(options.timeoutS === undefined ? [] : [`--command-timeout=${options.timeoutS}s`]),
    ...words,
  ];
}

/** Runs a mutating etcdctl command on the client's host. The job may outlast etcdctl's own timeout by up to 10 s. */
export function runEtcdctl(
  host: Host,
  client: Client,
  words: readonly string[],
  options: { endpoints?: readonly string[]; timeoutS?: number; input?: string } = {},
): Promise<Out> {
  const { timeoutS = 5, input } = options;
  return otherHost(host, client.probe.name).run(etcdctlArgv(client, words, { ...options, timeoutS }), {
    timeoutMs: (timeoutS + Math.min(timeoutS, 10)) * 1000,
    environment: { ...WITHOUT_PROXY, ...client.login },
    ...withoutUndefined({ input }),
  });
}

/**
 * Runs a read-only etcdctl command with JSON output. The caller must check the exit status, because some commands print
 * useful output even when they fail.
 */
export async function readEtcdctl(
  client: Client,
  words: readonly string[],
  options: { readonly endpoints?: readonly string[]; readonly timeoutS?: number } = {},
): Promise<Out> {
  const timeoutS = options.timeoutS ?? 5;
  const argv = etcdctlArgv(client, [...words, '--write-out=json'], { ...options, timeoutS });
  // etcdctl tries the endpoints in turn, so it is killed only after all of them should have timed out.
  const timeoutMs = timeoutS * 1000 * Math.max(1, options.endpoints?.length ?? 1) + LIMITS.read.ms;
  const read = (environment: Client['login']): Promise<Out> =>
    readWithRetry(client.probe, readCommand(argv, { environment: { ...client.login, ...environment }, timeoutMs }));
  const out = await read({});
  // Before 3.4, etcdctl uses the v2 API by default. The variable is not always set, because etcdctl 3.6 warns of it.
  const usesOldApi = out.code !== 0 && out.stderr.includes('flag provided but not defined');
  return usesOldApi ? await read({ ETCDCTL_API: '3' }) : out;
}

/** Builds the curl command that fetches an HTTP page, such as `/metrics`, from a member. */
export function curlArgv(
  client: Client,
  url = '',
  page: 'debug/vars' | 'metrics' | 'version' = 'metrics',
): readonly string[] {
  const { cacert, cert, key } = client.tls;
  return [
    ...CURL,
    '--max-time',
    '5',
    ...(cacert === undefined ? [] : ['--cacert', cacert]),
    ...(cert === undefined ? [] : ['--cert', cert]),
    ...(key === undefined ? [] : ['--key', key]),
    `${url.replace(/(?<!\/)\/+$/, '')}/${page}`,
  ];
}

/**
 * Returns the hosts that may run etcdctl, in order of preference. The list is never empty. It includes the hosts where
 * members were last seen, because the run may have moved them all out of the group `etcd`.
 */
export function etcdctlHosts(probe: Probe, access: ClusterAccess): readonly string[] {
  if (access.via) return access.via;
  if (access.endpoints) return [probe.name];
  const groups = [clusterAt(probe, access)?.group ?? ETCD_GROUP, ETCD_GROUP];
  const group = groups.map(name => probe.group(name)).find(hosts => hosts.length > 0);
  return [...new Set([...(group ?? [probe.name]), ...seenHosts(probe, access)])];
}

/** The hosts of the members when the cluster was last read. */
export function seenHosts({ clusterCache }: Probe, access: ClusterAccess): readonly string[] {
  return clusterCache.members.get(cacheKey(access))?.hosts ?? [];
}

/** Returns a key for a cluster that does not depend on the host through which it is read. */
export const cacheKey = ({ endpoints, group, module = '' }: ClusterAccess): string =>
  endpoints?.join() ?? group ?? module;

/**
 * Returns a probe for a host. For the probe's own name it returns the probe itself, so that host need not be in the
 * inventory.
 */
export function otherHost(probe: Host, host: string): Host;
export function otherHost(probe: Probe, host: string): Probe;
export function otherHost(probe: Probe, host: string): Probe {
  return host === probe.name ? probe : probe.peer(host);
}

/**
 * Returns a one-line reason why a host could not be read. Errors other than ordinary failures, such as a cancellation,
 * are rethrown.
 */
export function describeFailure(error: unknown): string {
  rethrowUnlessFailure(error);
  return error instanceof Unreachable ? error.why : error.message;
}

/** Returns the last non-empty line of the output, because etcdctl logs warnings before its error. */
export function lastLine(text: string): string {
  const lines = text.split('\n').map(line => line.trim());
  return (lines.filter(Boolean).at(-1) ?? 'no output').replace(/^Error: /, '');
}

/** Returns the error of curl. After one about a certificate, it prints a paragraph of general advice. */
export function curlError(stderr: string): string {
  return /^curl: \(\d+\) .*/m.exec(stderr)?.[0] ?? lastLine(stderr);
}

export function howToFindEtcdctl(host: string): Advice {
  return {
    note: 'name an environment module of etcd, or give endpoints, cacert, cert and key',
    choices: [{ purpose: 'To list the modules', command: `ssh ${host} "bash -lc 'module avail etcd'"` }],
  };
}
