// Checks whether the API servers of Kubernetes can work with the cluster.

import { joinAdvice } from '../../core/commands/advice.ts';
import { offer } from '../../core/commands/choice.ts';
import { MANIFEST } from '../../host/scripts/find-api-server.ts';
import { howToRebuild } from '../../platforms/kubernetes/serving.ts';
import { platformOf } from '../../platforms/registry.ts';
import { onNode } from '../commands.ts';
import { type Finding, nodesOf } from '../finding.ts';
import type { ApiServerReport } from '../situation.ts';
import { awaitsResume, isRestore } from '../unfinished-run.ts';
import { type Check, type ClusterEvidence, silentLeader, WITHOUT_QUORUM } from './check.ts';
import { cutOffApiServers } from './network/clients.ts';
import { hiddenFailure, quote, whyFailing } from './service/api-server-faults.ts';

/** An API server may need this long to become ready once its member is back. */
const RECONNECTING_MS = 60_000;

type ByState = Readonly<Record<'failing' | 'working' | 'stopped', readonly ApiServerReport[]>> & {
  /** The hosts whose API server gets no answer from etcd. Such a server does not count as stopped. */
  readonly waiting: ReadonlySet<string>;
};

function byState(evidence: ClusterEvidence): ByState {
  const { hangingApiServers = [], apiServers = [] } = evidence;
  const waiting = new Set([...hangingApiServers, ...cutOffApiServers(evidence)]);
  const stopped = apiServers.filter(({ host, isRunning }) => !isRunning && !waiting.has(host));
  const failing = apiServers.filter(({ host, isRunning }) => !isRunning || hangingApiServers.includes(host));
  return { waiting, stopped, failing, working: apiServers.filter(server => !failing.includes(server)) };
}

export function ownFaults(evidence: ClusterEvidence): readonly Finding[] {
  const { failing, working } = byState(evidence);
  return [
    ...failing.flatMap(server => whyFailing(server, working, evidence) ?? []),
    ...working.flatMap(server => hiddenFailure(server, evidence) ?? []),
  ];
}

/** One API server that has exited is only a note, but Kubernetes is down if no other one works. */
function hostsDown(evidence: ClusterEvidence): readonly string[] {
  const { working, stopped } = byState(evidence);
  const exited = working.length === 0 ? stopped.filter(({ lastError }) => lastError !== undefined) : [];
  return [...(evidence.hangingApiServers ?? []), ...exited.map(({ host }) => host)];
}

export function notReady(evidence: ClusterEvidence): readonly Finding[] {
  const explained = nodesOf(ownFaults(evidence));
  const unexplained = hostsDown(evidence).filter(host => !explained.includes(host));
  return [whyNotReady(unexplained, evidence) ?? [], noneRuns(byState(evidence).stopped, evidence) ?? []].flat();
}

export const checkApiServers: Check = evidence => {
  const proof = 'no running API server is waiting for etcd';
  if (!evidence.cluster.linearizable) return { gaps: [WITHOUT_QUORUM], proof };
  const { waiting, stopped } = byState(evidence);
  const reported = [...nodesOf(ownFaults(evidence)), ...hostsDown(evidence)];
  const unasked = evidence.apiServers?.filter(({ isUnasked }) => isUnasked) ?? [];
  // The host of a member has a finding of its own.
  const silent = evidence.apiServersSilent?.filter(host => !nodesOf(evidence.cluster.members).includes(host)) ?? [];
  return {
    gaps: [
      ...[...waiting].map(host => `the API server on ${host} gets no answer from etcd`),
      ...unasked.map(({ host }) => `curl could not ask the API server on ${host} whether it is ready`),
    ],
    news: [
      ...stopped.filter(({ host }) => !reported.includes(host)).map(describeStopped),
      ...silent.map(
        host => `${host} belongs to the control plane and does not answer, so Kubernetes may lack its API server`,
      ),
    ],
    proof,
  };
};

/** Reports that no API server runs, if their logs do not show why. */
function noneRuns(stopped: readonly ApiServerReport[], evidence: ClusterEvidence): Finding | undefined {
  const { apiServers = [], apiServersAside = [] } = evidence;
  const hosts = stopped.filter(({ lastError }) => lastError === undefined).map(({ host }) => host);
  if (hosts.length === 0 || hosts.length < apiServers.length || apiServersAside.length > 0) return undefined;
  return {
    kind: 'api-server-starting',
    text: `etcd answers, but no API server of Kubernetes runs on ${hosts.join(', ')}`,
    note: 'After a change of its manifest, that can take a minute',
    choices: [offer('If it lasts, see why', onNode({ name: hosts[0] ?? '' }, 'journalctl -u kubelet -n 50'))],
  };
}

function describeStopped({ host, lastError }: ApiServerReport): string {
  const state = `the API server on ${host} does not run, and the kubelet tries to start it within five minutes`;
  return lastError === undefined ? state : `${state}; it last logged: ${lastError}`;
}

/** An API server that uses only its own member can work only while that member does. */
function hasEtcd(host: string, { cluster, site }: ClusterEvidence): boolean {
  if (!platformOf(site.cluster).traits.local_api_servers) return true;
  return cluster.members.some(({ node, health, role }) => node === host && health === 'healthy' && role === 'voter');
}

export function leftStopped(evidence: ClusterEvidence): readonly Finding[] {
  const { apiServersAside = [], lock } = evidence;
  const hosts = apiServersAside.filter(host => hasEtcd(host, evidence));
  if (hosts.length === 0 || lock || awaitsResume(evidence)) return [];
  const text = `the API server on ${hosts.join(', ')} was stopped, and has not been started again`;
  return [{ kind: 'api-server-stopped', text, command: { playbook: 'start-api-servers' } }];
}

export function missingApiServers(evidence: ClusterEvidence): readonly Finding[] {
  const { apiServersMissing = [], lock, unfinishedRun: run } = evidence;
  // A restore needs the API servers that it has stopped, whereas another run may yet set one up.
  if (lock || (run && !isRestore(run) && awaitsResume(evidence))) return [];
  const hosts = apiServersMissing.filter(host => hasEtcd(host, evidence));
  return hosts.map(node => ({
    kind: 'api-server-missing',
    node,
    text: `${node} belongs to the control plane, but no API server of Kubernetes runs there, and none would be started`,
    ...joinAdvice(howToRebuild(evidence.site.cluster, node), {
      choices: [offer('If it ran as a unit', onNode({ name: node }, 'systemctl status kube-apiserver'))],
    }),
  }));
}

function whyNotReady(hanging: readonly string[], evidence: ClusterEvidence): Finding | undefined {
  const { cluster, apiServers = [], authentication, clientCertificates, nowMs } = evidence;
  const cutOff = cutOffApiServers(evidence);
  const hosts = hanging.filter(host => hasEtcd(host, evidence) && !cutOff.includes(host));
  // An alarm, an overloaded leader or an expired certificate already explains this, and a restart would not help.
  const isExpired = clientCertificates?.some(one => hosts.includes(one.node) && one.certificate.validToMs < nowMs);
  if (hosts.length === 0 || cluster.alarms.length > 0 || silentLeader(evidence) || isExpired) return undefined;
  const server = `the Kubernetes API server on ${hosts.join(', ')}`;
  if (authentication !== undefined)
    return {
      kind: 'authentication-on',
      text: `authentication is on in etcd, and ${server} is not ready`,
      evidence: (clientCertificates ?? [])
        .filter(({ node, client }) => hosts.includes(node) && client !== 'etcdctl')
        .map(
          ({ node, certificate }) =>
            `the API server on ${node} logs in as ${certificate.subject} (${certificate.file})`,
        ),
      note: 'Its user in etcd, which is the common name of its --etcd-certfile, is missing or may not use all keys. Add that user if it is missing, and grant it the role root. Kubernetes also works with authentication off',
      choices: [offer('To see its roles', 'etcdctl user get NAME')],
    };
  const [reason, ...others] = hosts.map(host => whyJustStarted(host, evidence));
  if (reason !== undefined && !others.includes(undefined))
    return {
      kind: 'api-server-starting',
      text: `${server} is not ready yet, because ${reason}`,
      note: 'It should be ready within a minute',
    };
  return {
    kind: 'api-server-hangs',
    text: `etcd answers, but ${server} does not`,
    guess: 'it still waits for a member that is gone',
    evidence: apiServers.filter(({ host }) => hosts.includes(host)).flatMap(quote),
    note: 'If etcd has only just come back, give the API server a minute. If a restart does not help, its own log has the cause',
  };
}

function whyJustStarted(host: string, { nodes, site, apiServers }: ClusterEvidence): string | undefined {
  const { ageMs = RECONNECTING_MS } = apiServers?.find(server => server.host === host) ?? {};
  if (ageMs < RECONNECTING_MS) return 'it has only just started';
  const report = nodes.find(({ name }) => name === host)?.report;
  const isRecent = (atMs = 0): boolean => report !== undefined && report.clockMs - atMs < RECONNECTING_MS;
  if (isRecent(report?.newestFiles?.get(MANIFEST))) return 'its manifest has only just been changed';
  const usesOwnMember = platformOf(site.cluster).traits.local_api_servers;
  return usesOwnMember && isRecent(report?.unit.sinceMs) ? 'its member of etcd has only just started' : undefined;
}

interface Agreement extends Pick<Finding, 'kind' | 'text' | 'note'> {
  readonly read: (server: ApiServerReport) => string | undefined;
}

/** The API servers share their objects only if they agree in these, even though each of them is ready. */
const AGREEMENTS: readonly Agreement[] = [
  {
    kind: 'prefixes-differ',
    read: ({ prefix }) => prefix,
    text: 'the API servers see different objects, because their --etcd-prefix differs',
    note: 'Unless they belong to different Kubernetes clusters, give all of them the prefix that holds your objects',
  },
  {
    kind: 'encryption-differs',
    read: ({ options }) => options && (options.has('encryption-provider-config') ? 'set' : 'not set'),
    text: 'some API servers cannot read what the others encrypt, because their --encryption-provider-config differs',
    note: 'Give the others the same option and a copy of its file. Do not remove it where it is set, because the objects that were written with it could not be read again',
  },
];

export function disagreements({ apiServers = [] }: ClusterEvidence): readonly Finding[] {
  const found = AGREEMENTS.flatMap(({ kind, read, text, note }) => {
    const groups = [...Map.groupBy(apiServers, read)].filter(([value]) => value !== undefined);
    const uses = groups.map(([value, servers]) => `${value} on ${servers.map(({ host }) => host).join(', ')}`);
    return groups.length > 1 ? [{ kind, text: `${text}: ${uses.join('; ')}`, note }] : [];
  });
  // API servers with different prefixes share no object, so the other options need not agree.
  return found.slice(0, 1);
}
