// Queries, stops and starts the Kubernetes API server on one host; all such access goes through this file. In BCM 9 the
// API server is a systemd unit. In BCM 10 and 11 it is a static pod, which the kubelet runs as long as its manifest is
// in place.

import type { Out, Probe } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import type { CertificateFiles } from '../../core/platform/settings.ts';
import { CURL, readCommand } from '../../host/read-command.ts';
import { scriptOutput } from '../../host/script-output.ts';
import {
  API_SERVER_ERROR,
  FIND_API_SERVER,
  MANIFEST,
  STOPPED_MANIFEST,
  UNIT,
} from '../../host/scripts/find-api-server.ts';

export interface ApiServer {
  readonly runsAs: 'systemd unit' | 'static pod';
  /** False if the API server is a static pod whose manifest was moved away. */
  readonly isEnabled: boolean;
  /** Other files in the kubelet's folder that describe its pod. The kubelet may run one of them instead of the manifest. */
  readonly copies?: readonly string[] | undefined;
  /** Absent if the API server is not running. */
  readonly pid?: number | undefined;
  /** How long its process has run. */
  readonly ageMs?: number | undefined;
  /** The API server's options, keyed by name without the leading dashes. */
  readonly options: ReadonlyMap<string, string>;
}

/** Reads how the API server runs on a host. Returns undefined if the host has neither a unit nor a manifest for one. */
export async function readApiServer(probe: Probe): Promise<ApiServer | undefined> {
  const out = await probe.read(readCommand(['sh', '-c', FIND_API_SERVER], { timeoutMs: LIMITS.read.ms }));
  return parseApiServer(scriptOutput(out, `the API server on ${probe.name}`));
}

/** Reads the log line that best explains why the API server on a host has exited or is not ready. */
export async function readApiServerError(probe: Probe): Promise<string | undefined> {
  const { stdout } = await probe.read(readCommand(['sh', '-c', API_SERVER_ERROR], { timeoutMs: LIMITS.read.ms }));
  return stdout.replace(/\p{Cc}/gu, ' ').trim() || undefined;
}

export function parseApiServer(text: string): ApiServer | undefined {
  const pid = Number(/^pid=(\d+)$/m.exec(text)?.[1] ?? 0);
  const file = /^file=(.+)$/m.exec(text)?.[1];
  if (file === undefined && !/^LoadState=loaded$/m.test(text)) return undefined;
  const found = text.matchAll(/--([a-z][a-z0-9-]*)(?:=|\s(?=[^\s;-]))("[^"\n]*"|'[^'\n]*'|[^\s;"']*)/g);
  return {
    runsAs: file === undefined ? 'systemd unit' : 'static pod',
    isEnabled: file !== STOPPED_MANIFEST,
    copies: text.match(/(?<=^copy=).+$/gm) ?? undefined,
    pid: pid > 0 ? pid : undefined,
    ageMs: Number(/^age-ms=(\d+)$/m.exec(text)?.[1]) || undefined,
    options: new Map([...found].map(([, name = '', value = '']) => [name, value.replaceAll(/["']/g, '')])),
  };
}

export const etcdServersOf = ({ options }: ApiServer): readonly string[] =>
  (options.get('etcd-servers') ?? '').split(',').filter(Boolean);

/** Parses `--etcd-servers-overrides`, which has the form `GROUP/RESOURCE#URL;URL,…`, into the URLs of each resource. */
export function etcdOverridesOf({ options }: ApiServer): ReadonlyMap<string, readonly string[]> {
  const entries = (options.get('etcd-servers-overrides') ?? '').split(',').map(entry => entry.split('#'));
  return new Map(entries.flatMap(([resource = '', urls]) => (urls ? [[resource, urls.split(';')]] : [])));
}

/** Returns the files with which the API server logs in to etcd. */
export const etcdFilesOf = ({ options }: ApiServer): Partial<CertificateFiles> => ({
  authority: options.get('etcd-cafile'),
  cert: options.get('etcd-certfile'),
  key: options.get('etcd-keyfile'),
});

/**
 * Extracts BCM's name for the Kubernetes cluster from the directory of the API server's certificates. Returns undefined
 * for BCM 9.
 */
export const kubeClusterOf = ({ options }: ApiServer): string | undefined =>
  /^\/etc\/kubernetes\/pki\/([^/]+)\/[^/]+$/.exec(options.get('etcd-certfile') ?? '')?.[1];

/**
 * True if a list of etcd servers includes all `members`, which maps hosts to client URLs. The list may use a host's
 * name instead of its address.
 */
export function listsAll(servers: readonly string[], members: Readonly<Record<string, string>>): boolean {
  const listed = servers.map(url => URL.parse(url));
  return Object.entries(members).every(([name, url]) => {
    const member = URL.parse(url);
    return listed.some(
      one =>
        one?.port === member?.port &&
        (one?.hostname === member?.hostname || one?.hostname === name || one?.hostname.startsWith(`${name}.`)),
    );
  });
}

export const listsExactly = (servers: readonly string[], members: Readonly<Record<string, string>>): boolean =>
  listsAll(servers, members) && servers.length === Object.keys(members).length;

/** The path of the API server's CA certificate in BCM 9. */
const AUTHORITY = '/cm/local/apps/kubernetes/var/etc/kubeca-default.pem';
const READY_S = 5;

/**
 * `silent` means that the API server does not respond or reports that it is not ready, as while it waits for etcd.
 * `unknown` means that it could not be queried.
 */
export type Readiness = 'ready' | 'silent' | 'unknown';

/**
 * curl's exit statuses for a refused connection, an HTTP error (not ready), a timeout, an empty reply and a broken
 * connection.
 */
const SILENT = [7, 22, 28, 52, 56];

export async function askIfReady(probe: Probe, server: ApiServer, limitS = READY_S): Promise<Readiness> {
  const once = await get(probe, server, '/readyz', { limitS });
  const out = wantsLogin(once) ? await get(probe, server, '/readyz', { limitS, asClient: true }) : once;
  if (out.code === 0) return 'ready';
  const hasJustStarted = server.ageMs !== undefined && server.ageMs < LOADING_ROLES_MS;
  if (wantsLogin(out) && !hasJustStarted) return 'unknown';
  return SILENT.includes(out.code) ? 'silent' : 'unknown';
}

/** An API server turns every client away until it has loaded its roles. */
const LOADING_ROLES_MS = 3000;

const wantsLogin = ({ code, stderr }: Out): boolean => code === 22 && /\b40[13]\b/.test(stderr);

/**
 * Reads the etcd servers from kubeadm's configuration in Kubernetes. Undefined if this API server does not return it.
 */
export async function readKubeadmServers(probe: Probe, server: ApiServer): Promise<readonly string[] | undefined> {
  const path = '/api/v1/namespaces/kube-system/configmaps/kubeadm-config';
  const { code, stdout } = await get(probe, server, path, { limitS: READY_S, asClient: true });
  return code === 0 ? endpointsIn(stdout) : undefined;
}

/** Extracts the `endpoints` list from a kubeadm configuration that is embedded in JSON or protobuf. */
export function endpointsIn(stored: string): readonly string[] | undefined {
  const lines = stored.split(/\\n|\n/).map(line => line.trim());
  const start = lines.indexOf('endpoints:');
  if (start < 0) return undefined;
  const end = lines.findIndex((line, index) => index > start && !line.startsWith('- '));
  return (
    lines
      .slice(start + 1, end < 0 ? undefined : end)
      .join(' ')
      .match(/https?:\/\/[^\s"'\\]+/g) ?? undefined
  );
}

/** Returns the URL at which an API server itself is reached, without a load balancer. */
export function urlOf({ options }: ApiServer): string {
  const bound = options.get('bind-address') ?? '';
  const listensEverywhere = ['', '0.0.0.0', '::'].includes(bound);
  const address = listensEverywhere ? (options.get('advertise-address') ?? '127.0.0.1') : bound;
  const host = address.includes(':') ? `[${address}]` : address;
  return `https://${host}:${options.get('secure-port') ?? '6443'}`;
}

/**
 * Sends a GET request to the API server. `asClient` authenticates with its kubelet client certificate, which has
 * administrator rights.
 */
function get(probe: Probe, server: ApiServer, path: string, o: { limitS: number; asClient?: true }): Promise<Out> {
  const { options } = server;
  const url = `${urlOf(server)}${path}`;
  const [certificate, key] = [options.get('kubelet-client-certificate'), options.get('kubelet-client-key')];
  return probe.read(
    readCommand([
      ...CURL,
      '--max-time',
      String(o.limitS),
      '--cacert',
      options.get('client-ca-file') ?? AUTHORITY,
      ...(o.asClient && certificate && key ? ['--cert', certificate, '--key', key] : []),
      url,
    ]),
  );
}

/**
 * Returns the commands that start or stop an API server. The kubelet takes some time to react to them. `etcdServers`
 * replaces the list in a stopped static pod.
 */
export function commandsToSwitch(
  { runsAs, isEnabled, pid, options }: ApiServer,
  to: 'started' | 'stopped',
  etcdServers = '',
): readonly (readonly string[])[] {
  if (runsAs === 'systemd unit')
    return (pid === undefined) === (to === 'started') ? [['systemctl', to === 'started' ? 'start' : 'stop', UNIT]] : [];
  if (to === 'stopped') return isEnabled ? [['mv', '--', MANIFEST, STOPPED_MANIFEST]] : [];
  if (isEnabled) return [];
  const edit = `s|--etcd-servers=[^"' ]*|--etcd-servers=${etcdServers}|`;
  const isOther = etcdServers !== '' && etcdServers !== options.get('etcd-servers');
  return [
    ...(isOther ? [['sed', '--in-place', edit, STOPPED_MANIFEST]] : []),
    ['mv', '--', STOPPED_MANIFEST, MANIFEST],
  ];
}
