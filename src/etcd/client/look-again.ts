import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../../core/value.ts';
import { CLUSTER_LOOK, readCommand } from '../../host/read-command.ts';
import { type Cluster, type ObservedMember, votersOf } from '../model/cluster.ts';
import { type Client, describeFailure } from './client.ts';
import { listIn, mapIn, parseEtcdJson, textIn } from './json.ts';
import { alarmsIn, isHealthy, memberIn, statusIn } from './reads.ts';

const TIMEOUT_S = 1;

/**
 * A healthy cluster as it is now, if it still has the same members and all are healthy; undefined otherwise. It asks everything at once, on
 * one host, and so takes a fraction of the time of a look that also finds out who answers, and why others don't.
 */
export async function lookAgain(client: Client, last: Cluster): Promise<Cluster | undefined> {
  const urls = last.members.map(({ clientUrls }) => clientUrls[0] ?? '');
  const answers = await askAll(client, urls);
  const list = answers.find(({ members }) => members !== undefined);
  // Without any, etcd 3.4 prints {}.
  const alarms = answers.find(answer => answer !== list && !answer.Status && !answer.endpoint);
  const statuses = answers.flatMap(({ Status }) => (Status === undefined ? [] : [statusIn(Status)]));
  const healthy = new Set(answers.filter(isHealthy).map(({ endpoint }) => textIn(endpoint)));
  const members = listIn(list?.members).map((value, i): ObservedMember => {
    const member = memberIn(value);
    const status = statuses.find(({ memberId, clusterId }) => memberId === member.id && clusterId === last.id);
    const reads = member.role === 'learner' || healthy.has(urls[i] ?? '');
    return status && reads ? { ...member, health: 'healthy', status } : { ...member, health: 'unhealthy' };
  });
  const [leaderId, ...others] = new Set(votersOf(members).map(({ status }) => status?.leaderId));
  const isSame = isDeepStrictEqual(members.map(withoutStatus), last.members.map(withoutStatus));
  if (!isSame || !alarms || leaderId === undefined || others.length > 0) return undefined;
  return { id: last.id, members, leaderId, alarms: alarmsIn(alarms), linearizable: true };
}

const withoutStatus = ({ status: _, ...member }: ObservedMember) => member;

/** All answers in one list: each is an object, or an array with one for each endpoint. Empty if they can't be had. */
async function askAll(client: Client, urls: readonly string[]): Promise<readonly Readonly<Record<string, Json>>[]> {
  const { cacert, cert, key } = client.tls;
  const tls = Object.entries({ cacert, cert, key }).flatMap(([name, path]) => (path ? [`--${name}=${path}`] : []));
  const etcdctl = [client.etcdctl, ...tls, `--command-timeout=${TIMEOUT_S}s`, '--write-out=json'];
  const argv = ['sh', '-c', CLUSTER_LOOK, 'look', client.endpoints.join(','), urls.join(','), ...etcdctl];
  try {
    const { stdout } = await client.probe.read(
      readCommand(argv, { environment: { ...client.login }, timeoutMs: 10_000 }),
    );
    return stdout
      .split('\n')
      .flatMap(line => parseEtcdJson(line) ?? [])
      .map(mapIn);
  } catch (error) {
    describeFailure(error);
    return [];
  }
}
