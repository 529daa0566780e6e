// Finds the faults of a single API server that lie in its own settings, its pod or the objects that it reads.

import { type Advice, joinAdvice } from '../../../core/commands/advice.ts';
import { offer } from '../../../core/commands/choice.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import { isBroken } from '../../../etcd/client/paths/follow.ts';
import { databaseIn } from '../../../etcd/client/stored-database.ts';
import { learnersOf, votersOf } from '../../../etcd/model/cluster.ts';
import { DENIED, UNDECODABLE, UNIT } from '../../../host/scripts/find-api-server.ts';
import { REFUSES_POD } from '../../../host/scripts/kubelet-refusal.ts';
import { afterRefusal, onNode } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import type { ApiServerReport } from '../../situation.ts';
import { type ClusterEvidence, examinedMembers } from '../check.ts';
import { cutOffApiServers } from '../network/clients.ts';

/** Explains why an API server does not run or is not ready. `working` are the others, for comparison. */
export function whyFailing(
  server: ApiServerReport,
  working: readonly ApiServerReport[],
  evidence: ClusterEvidence,
): Finding | undefined {
  return (
    refusedPod(server) ??
    lostOverride(server) ??
    onlyLearners(server, evidence) ??
    oddOptions(server, working) ??
    undecodableObject(server, evidence) ??
    ownError(server, evidence)
  );
}

/** An API server stays ready although it cannot read the objects of one kind, or cannot compact. */
export function hiddenFailure(server: ApiServerReport, evidence: ClusterEvidence): Finding | undefined {
  return lostOverride(server) ?? undecodableObject(server, evidence) ?? deniedRequest(server);
}

export const quote = ({ host, lastError }: ApiServerReport): readonly string[] =>
  lastError === undefined ? [] : [`the API server on ${host} logs: ${lastError}`];

function refusedPod({ host, lastError }: ApiServerReport): Finding | undefined {
  if (!lastError?.startsWith(REFUSES_POD)) return undefined;
  const text = `the API server on ${host} does not run, because ${lastError}`;
  return { kind: 'api-server-fails', node: host, text, ...afterRefusal({ name: host }) };
}

/** The servers and the certificates are left out, because they may differ by host and the paths test them. */
const STORAGE_OPTION = /^(etcd-(?!(servers|\w+file)$)|storage-|encryption-provider)/;

/** Reports a failing API server whose options about storage differ from those of all that work. */
function oddOptions(server: ApiServerReport, working: readonly ApiServerReport[]): Finding | undefined {
  const [model] = working;
  if (!model) return undefined;
  const names = new Set([server, model].flatMap(({ options }) => [...(options?.keys() ?? [])]));
  const others = working.map(({ host }) => host).join(', ');
  const valueOn = ({ options }: ApiServerReport, name: string): string => options?.get(name) ?? 'not set';
  const isOdd = (name: string): boolean =>
    valueOn(server, name) !== valueOn(model, name) &&
    working.every(other => valueOn(other, name) === valueOn(model, name));
  const odd = [...names].filter(name => STORAGE_OPTION.test(name) && isOdd(name));
  const differences = odd.map(
    name => `--${name}: ${valueOn(server, name)} on ${server.host}, ${valueOn(model, name)} on ${others}`,
  );
  if (differences.length === 0) return undefined;
  return {
    kind: 'api-server-fails',
    node: server.host,
    text: `the API server on ${server.host} ${server.isRunning ? 'is not ready' : 'does not run'}, and has other options for its storage than those that work`,
    evidence: [...quote(server), ...differences],
    note:
      server.options?.has('encryption-provider-config') && odd[0]?.startsWith('encryption-provider')
        ? 'Repair what its error names, such as a missing file or a KMS plugin that does not run. Do not remove that option if objects were written with it, because they could not be read again'
        : `Give it the options of the others, in its manifest or unit: ${differences[0]}`,
  };
}

/** Reports an API server that cannot connect to the separate etcd in which it keeps one resource. */
function lostOverride({ host, overrides }: ApiServerReport): Finding | undefined {
  const [resource, paths] = [...(overrides ?? [])].find(([, tried]) => tried.length > 0 && tried.every(isBroken)) ?? [];
  if (!paths) return undefined;
  return {
    kind: 'api-server-fails',
    node: host,
    text: `the API server on ${host} reaches no server of the etcd in which it keeps ${resource}`,
    evidence: paths.map(({ url, message }) => `from ${host} to ${url}: ${message}`),
    note: 'Bring that etcd back, or correct --etcd-servers-overrides in the manifest or unit of the API server',
  };
}

function onlyLearners(server: ApiServerReport, { cluster, paths = [] }: ClusterEvidence): Finding | undefined {
  const urls = paths.filter(({ user, from }) => user === 'api-server' && from === server.host).map(({ url }) => url);
  const ofLearners = learnersOf(cluster.members).flatMap(({ clientUrls }) => clientUrls);
  if (urls.length === 0 || !urls.every(url => ofLearners.includes(url))) return undefined;
  const ofVoters = votersOf(cluster.members).flatMap(({ clientUrls }) => clientUrls);
  return {
    kind: 'api-server-fails',
    node: server.host,
    text: `the API server on ${server.host} uses only ${urls.join(', ')}, where a learner answers, which serves no clients`,
    evidence: quote(server),
    note: `Set its --etcd-servers to the voters: ${ofVoters.join(',')}`,
  };
}

/** An API server has one of these errors when etcd is away, and recovers by itself or with a restart. */
const LOST_ETCD =
  /deadline|timeout|timed out|refused|unavailable|no leader|leader changed|EOF|cancel|closing|closed|reset|learner|stopped/i;

/** Reports an API server that has exited with an error of its own, or that etcd refuses. A restart would not help. */
function ownError(server: ApiServerReport, evidence: ClusterEvidence): Finding | undefined {
  const { host, isRunning, lastError = '' } = server;
  const isDecisive = isRunning ? lastError.includes('etcdserver: ') : /^Error: |"command failed"/.test(lastError);
  if (!isDecisive || LOST_ETCD.test(lastError) || evidence.cluster.alarms.length > 0) return undefined;
  if (evidence.authentication !== undefined || cutOffApiServers(evidence).includes(host)) return undefined;
  const restart = isRunning ? '' : '. It is then started again within five minutes';
  return {
    kind: 'api-server-fails',
    node: host,
    text: `the API server on ${host} ${isRunning ? 'is not ready, and etcd refuses its requests' : 'exits with an error of its own'}`,
    evidence: quote(server),
    note: `A restart would not help. Remove the cause that the error names, usually in its manifest or unit${restart}`,
  };
}

function deniedRequest(server: ApiServerReport): Finding | undefined {
  if (!server.lastError?.includes(DENIED)) return undefined;
  return {
    kind: 'api-server-denied',
    node: server.host,
    text: `etcd denies requests of the API server on ${server.host}, which may keep it from compacting the database`,
    evidence: quote(server),
    note: "It needs more than the keys below its prefix. Find etcd's user with the common name of its --etcd-certfile, and grant it the role root. This warning ends six minutes after the last denial",
  };
}

const keyFileOf = ({ options }: ApiServerReport): string => options?.get('encryption-provider-config') ?? '';

/** True if the file with the keys for encryption at rest was written after the API server had read it. */
function hasOldKeys(server: ApiServerReport, { nodes }: ClusterEvidence): boolean {
  const report = nodes.find(({ name }) => name === server.host)?.report;
  const writtenMs = report?.newestFiles?.get(keyFileOf(server));
  return report !== undefined && writtenMs !== undefined && report.clockMs - writtenMs < (server.ageMs ?? 0);
}

const cannotDecode = ({ lastError = '' }: ApiServerReport): boolean => new RegExp(UNDECODABLE).test(lastError);

function undecodableObject(server: ApiServerReport, evidence: ClusterEvidence): Finding | undefined {
  if (!cannotDecode(server)) return undefined;
  const outdated = evidence.apiServers?.filter(one => cannotDecode(one) && hasOldKeys(one, evidence)) ?? [];
  // They are restarted one at a time, because the others still serve most requests.
  if (outdated.slice(1).includes(server)) return undefined;
  if (outdated[0] === server)
    return {
      kind: 'api-server-fails',
      node: server.host,
      text: `the API server on ${server.host} cannot read an object in etcd, and ${keyFileOf(server)} has changed since its start`,
      evidence: quote(server),
      command: onNode({ name: server.host }, server.podPid ? `kill ${server.podPid}` : `systemctl restart ${UNIT}`),
      note: 'It reads that file only when it starts, so this restarts it',
    };
  return {
    kind: 'api-server-fails',
    node: server.host,
    text: `the API server on ${server.host} cannot decode or decrypt an object in etcd`,
    evidence: quote(server),
    ...joinAdvice('A restart would not help by itself', howToRead(server, evidence)),
  };
}

function howToRead(server: ApiServerReport, evidence: ClusterEvidence): Advice | string {
  if (!server.lastError?.includes('unable to transform'))
    return `If the object is encrypted, give the API server its --encryption-provider-config. If it is damaged, take a snapshot, and delete its key below ${server.prefix} with etcdctl`;
  const file =
    server.options && keyFileOf(server) === ''
      ? 'Give the API server its --encryption-provider-config, which it lacks. That file'
      : 'The file in --encryption-provider-config';
  const searches = examinedMembers(evidence).map(({ node }) => {
    const database = databaseIn(node.report.data.directory);
    const search = shellCommand(['grep', '-aoh', 'k8s:enc:[a-z]*:v[12]:[^:]*:', database]);
    return offer('To list the names of the keys in use', onNode(node, `${search} | sort -u`));
  });
  const rule = `${file} must list, on all hosts, every key with which objects were written, and the provider identity for those from before the encryption`;
  return { note: `${rule}. Remove no key and delete no object`, choices: searches.slice(0, 1) };
}
