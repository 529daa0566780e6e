// Examines etcd's clients: the Kubernetes API servers and etcdctl.

import { posix } from 'node:path';
import type { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { within } from '../../core/limits/within.ts';
import { mapIn } from '../../core/value.ts';
import { type Client, openClient, otherHost, readEtcdctl } from '../../etcd/client/client.ts';
import { parseEtcdJson } from '../../etcd/client/json.ts';
import { followRoutes, type Path, type Route } from '../../etcd/client/paths/follow.ts';
import { certificateFault, readCertificate } from '../../facts/certificate.ts';
import { CERTIFICATES_IN, readCommand } from '../../host/read-command.ts';
import {
  type ApiServer,
  askIfReady,
  etcdFilesOf,
  etcdOverridesOf,
  etcdServersOf,
  readApiServer,
  readApiServerError,
} from '../../platforms/kubernetes/api-server.ts';
import { usesOtherCluster } from '../../platforms/pki/holders.ts';
import { platformOf } from '../../platforms/registry.ts';
import type { ApiServerReport, ClientCertificate, NodeState, Situation } from '../situation.ts';
import type { Nodes } from './nodes.ts';

/**
 * The readiness check is retried because an API server tries the members one after another, waiting up to two seconds
 * for each.
 */
const TRIES = 2;
const LIMIT_S = 3;

export interface ApiServerState extends ApiServerReport {
  /** True if the API server is running but failed two readiness checks. */
  readonly hangs: boolean;
  readonly certificate: ClientCertificate | undefined;
}

export interface PlacedApiServer {
  readonly host: Probe;
  readonly server: ApiServer;
}

/**
 * Finds the Kubernetes API server on a host. Returns undefined unless it uses the probe's cluster and is running or
 * is a static pod.
 */
export async function findApiServer(host: Probe): Promise<PlacedApiServer | undefined> {
  const server = await orNothing(() => readApiServer(host));
  if (!server || usesOtherCluster(server, host)) return undefined;
  return server.pid !== undefined || server.runsAs === 'static pod' ? { host, server } : undefined;
}

/** Finds the API servers that only need a start, and the expected hosts that answer and have none at all. */
export async function absentApiServers(
  nodes: Nodes,
  expected: readonly string[],
  found: readonly PlacedApiServer[],
): Promise<Pick<Situation, 'apiServersAside' | 'apiServersMissing' | 'apiServersSilent'>> {
  const suspects = expected.filter(name => !found.some(({ host }) => host.name === name));
  // The first search does not tell a host without an API server from one that could not be read.
  const read = await nodes.onEach(suspects, host =>
    orNothing(async () => ({ host, server: await readApiServer(host) })),
  );
  const stoppedUnits = read.filter(({ server }) => server?.runsAs === 'systemd unit' && server.pid === undefined);
  return {
    apiServersAside: [...found.filter(isMovedAside), ...stoppedUnits].map(({ host }) => host.name),
    apiServersSilent: suspects.filter(name => !read.some(({ host }) => host.name === name)),
    apiServersMissing: read.filter(({ server }) => !server).map(({ host }) => host.name),
  };
}

export const isMovedAside = ({ server }: PlacedApiServer): boolean => !server.isEnabled && server.pid === undefined;

export async function examineApiServers(servers: readonly PlacedApiServer[]): Promise<readonly ApiServerState[]> {
  return (await Promise.all(servers.map(examineApiServer))).filter(state => state !== undefined);
}

async function examineApiServer({ host, server }: PlacedApiServer): Promise<ApiServerState | undefined> {
  return await orNothing(async () => {
    const isRunning = server.pid !== undefined;
    const [readiness, lastError, certificate, overrides] = await Promise.all([
      isRunning ? readReadiness(host, server) : undefined,
      orNothing(() => readApiServerError(host)),
      clientCertificate(host, 'the API server', server.options.get('etcd-certfile')),
      followOverrides(host, server),
    ]);
    return {
      host: host.name,
      hangs: readiness === 'silent',
      isUnasked: readiness === 'unknown',
      certificate,
      isRunning,
      podPid: server.runsAs === 'static pod' ? server.pid : undefined,
      ageMs: server.ageMs,
      prefix: prefixOf(server),
      options: new Map([...server.options].filter(([name]) => !SECRET_OPTION.test(name))),
      overrides,
      lastError,
    };
  });
}

async function followOverrides(host: Probe, server: ApiServer): Promise<ReadonlyMap<string, readonly Path[]>> {
  const routeTo = (url: string): Route => ({ user: 'api-server', url, files: etcdFilesOf(server) });
  const tests = [...etcdOverridesOf(server)].map(
    async ([resource, urls]) => [resource, await followRoutes(host, urls.map(routeTo))] as const,
  );
  return new Map(await Promise.all(tests));
}

const SECRET_OPTION = /password|secret|token(?!-)/;

const prefixOf = ({ options }: ApiServer): string => posix.resolve('/', options.get('etcd-prefix') ?? '/registry');

async function readReadiness(host: Probe, server: ApiServer): ReturnType<typeof askIfReady> {
  for (let attempt = 0; attempt < TRIES; attempt += 1) {
    const readiness = await askIfReady(host, server, LIMIT_S);
    if (readiness !== 'silent') return readiness;
  }
  return 'silent';
}

/**
 * Finds out whether etcd's authentication may be what keeps these API servers waiting. etcd 3.4 does not report whether
 * it is on, so a read is also tried as each API server, if its host has etcdctl in the same place.
 */
export async function readAuthentication(
  client: Client,
  servers: readonly PlacedApiServer[],
): Promise<'on' | undefined> {
  if (servers.length === 0) return undefined;
  const status = await orNothing(() => readEtcdctl(client, ['auth', 'status']));
  if (mapIn(parseEtcdJson(status?.stdout ?? '')).enabled === true) return 'on';
  const refusals = await Promise.all(servers.map(server => orNothing(() => isRefused(server, client.etcdctl))));
  return refusals.includes(true) ? 'on' : undefined;
}

async function isRefused({ host, server }: PlacedApiServer, etcdctl: string): Promise<boolean> {
  const { authority, cert, key } = etcdFilesOf(server);
  const client = { probe: host, etcdctl, endpoints: etcdServersOf(server), tls: { cacert: authority, cert, key } };
  const { stderr } = await readEtcdctl(client, ['get', `${prefixOf(server)}/health`], { timeoutS: 2 });
  return /etcdserver: (permission denied|user name)/.test(stderr);
}

export async function etcdctlCertificate(host: Probe): Promise<ClientCertificate | undefined> {
  return await orNothing(async () => {
    const { tls } = await openClient(host, host.cluster.access);
    return await clientCertificate(host, 'etcdctl', tls.cert);
  });
}

async function clientCertificate(host: Probe, client: string, file?: string): Promise<ClientCertificate | undefined> {
  if (file === undefined) return undefined;
  const argv = ['sh', '-c', CERTIFICATES_IN, 'sh', file];
  const found = readCertificate((await host.read(readCommand(argv, { timeoutMs: 5000 }))).stdout, '', '');
  return found && { client, node: host.name, certificate: { ...found, file } };
}

export function whyCannotAsk(
  failure: Failure,
  certificates: readonly ClientCertificate[],
  nowMs: number,
): string | undefined {
  const isTurnedAway =
    certificates.length > 0 && certificates.every(({ certificate }) => certificateFault(certificate, [], nowMs));
  if (isTurnedAway) return 'etcd does not accept the certificate of etcdctl';
  return failure.code === 'no-quorum' ? undefined : failure.message;
}

/**
 * True if a client uses one of the member's own certificates, as etcdctl may. Those are already checked with the
 * member.
 */
export function isOfMember({ node, certificate: { file } }: ClientCertificate, nodes: readonly NodeState[]): boolean {
  const report = nodes.find(({ name }) => name === node)?.report;
  return [report?.certificate, report?.peerCertificate].some(one => one && one.file === file);
}

const UPDATER_MS = 3000;

/** True if API servers run as static pods, and the platform lacks its program for updating their list of members. */
export async function isUpdaterMissing(
  probe: Probe,
  servers: Promise<readonly PlacedApiServer[]>,
): Promise<boolean | undefined> {
  const platform = platformOf(probe.cluster);
  const updater = platform.apiServerUpdater;
  const [head] = platform.controlHosts(probe);
  if (!updater || head === undefined) return undefined;
  const reading = orNothing(async () => {
    const hasPods = (await servers).some(({ server }) => server.runsAs === 'static pod');
    return hasPods && !(await updater.isInstalled(otherHost(probe, head)));
  });
  return await within(probe, UPDATER_MS, reading);
}
