import { Unreachable } from '../../core/failure.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { type Json, mapIn } from '../../core/value.ts';
import { longCachedRead } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { endedWithoutOutput } from '../../host/script-output.ts';
import { isTimeout, NotMeasured } from '../../host/timeouts.ts';
import type { Alarm, Member, MemberStatus } from '../model/cluster.ts';
import type { ValueOrReason } from '../model/value-or-reason.ts';
import { type Client, describeFailure, lastLine, readEtcdctl } from './client.ts';
import { listIn, numberIn, parseEtcdJson, textIn, textsIn } from './json.ts';
import { reachableEndpoints } from './reachable-endpoints.ts';
import { readStatusPages } from './status-pages.ts';
import { failFastIfUnavailable } from './survey/fail-fast.ts';

const NOT_JSON = 'its output is not JSON';

/** The exit statuses with which a shell reports a program that is not executable, or missing. */
const CANNOT_EXECUTE: readonly number[] = [126, 127];

/** Returns etcdctl's own version, which may differ from the members', or an empty string if it is unknown. */
export function readEtcdctlVersion({ probe, etcdctl }: Client): Promise<string> {
  return longCachedRead(probe, 'installation', `version of ${etcdctl}`, async () => {
    const out = await probe.read(readCommand([etcdctl, 'version'], { timeoutMs: LIMITS.read.ms }));
    return /^etcdctl version: (\S+)/m.exec(out.stdout)?.[1] ?? '';
  });
}

/**
 * Tests for quorum by reading the key that etcd's own health check uses. The key need not exist, and "permission
 * denied" also proves a quorum. Do not use this on learners: etcdctl retries their refusal a hundred times.
 */
export async function readLinearizable(client: Client): Promise<ValueOrReason<true>> {
  return attempt(async () => {
    const out = await readEtcdctl(client, ['get', 'health'], { timeoutS: 3 });
    if (out.code === 0 || /permission denied/.test(out.stderr)) return { value: true };
    return { why: lastLine(out.stderr) };
  });
}

/**
 * Lists the members. etcd 3.4 answers from its local copy, so make a linearizable read through the same endpoint first.
 */
export async function listMembers(
  client: Client,
  options: { readonly endpoints?: readonly string[]; readonly timeoutS?: number } = {},
): Promise<ValueOrReason<{ clusterId: string; members: readonly Member[] }>> {
  return attempt(async () => {
    const out = await readEtcdctl(client, ['member', 'list'], options);
    if (out.code !== 0) return { why: lastLine(out.stderr) };
    const list = mapIn(parseEtcdJson(out.stdout));
    const members = listIn(list.members).map(memberIn);
    if (members.length === 0) return { why: NOT_JSON };
    return { value: { clusterId: textIn(mapIn(list.header).cluster_id), members } };
  });
}

export function memberIn(value: Json): Member {
  const m = mapIn(value);
  return {
    id: textIn(m.ID),
    name: textIn(m.name),
    role: m.isLearner === true ? 'learner' : 'voter',
    peerUrls: textsIn(m.peerURLs),
    // etcdctl 3.5 spells this field in two ways.
    clientUrls: textsIn(m.clientURLs ?? m.clientURLS),
  };
}

/**
 * Reads the status of the member whose client URLs are `endpoints`. This works without quorum, and on learners. With
 * `isPatient`, it waits for the answer even if the member is known to be unable to give one now.
 */
export async function readStatus(
  client: Client,
  endpoints: readonly string[],
  { isPatient = false } = {},
): Promise<ValueOrReason<MemberStatus>> {
  return attempt(async () => {
    const open = await reachableEndpoints(client.probe, endpoints);
    if (open.length === 0) return { why: `nothing listens at ${endpoints.join(', ')}`, isClosed: true };
    const request = askStatus(client, open);
    return await (isPatient ? request : failFastIfUnavailable(client.probe, open, request));
  });
}

async function askStatus(client: Client, open: readonly string[]): Promise<ValueOrReason<MemberStatus>> {
  const out = await readEtcdctl(client, ['endpoint', 'status'], { endpoints: open, timeoutS: 3 });
  // If only some of the URLs answer, etcdctl exits with 1 but still prints their results.
  const [first] = listIn(parseEtcdJson(out.stdout));
  if (first !== undefined) return { value: statusIn(mapIn(first).Status) };
  if (CANNOT_EXECUTE.includes(out.code)) return { why: lastLine(out.stderr), lacksProgram: true };
  if (endedWithoutOutput(out)) return { why: `etcdctl gave no answer (status ${out.code})`, isUnmeasured: true };
  const isLearner = client.login !== undefined && out.stderr.includes('rpc not supported for learner');
  return (isLearner ? await readLearnerStatus(client, open) : undefined) ?? { why: lastLine(out.stderr) };
}

/**
 * A learner rejects logins. From 3.5.28 on, it also refuses `endpoint status` without a login, so only its HTTP pages
 * report its status.
 */
async function readLearnerStatus(
  client: Client,
  urls: readonly string[],
): Promise<ValueOrReason<MemberStatus> | undefined> {
  const { login: _, ...anonymous } = client;
  const anonymousStatus = await readStatus(anonymous, urls);
  if ('value' in anonymousStatus) return anonymousStatus;
  // The HTTP pages lack the cluster ID, so take it from another member that lists this learner.
  if (client.endpoints.every(url => urls.includes(url))) return undefined;
  const [status, listed] = await Promise.all([readStatusPages(client, urls[0] ?? ''), listMembers(client)]);
  if (!status || 'why' in listed || !listed.value.members.some(({ id }) => id === status.memberId)) return undefined;
  return { value: { ...status, clusterId: listed.value.clusterId } };
}

export function statusIn(value: Json | undefined): MemberStatus {
  const status = mapIn(value);
  const header = mapIn(status.header);
  const leaderId = textIn(status.leader);
  const version = textIn(status.version);
  return {
    memberId: textIn(header.member_id),
    clusterId: textIn(header.cluster_id),
    role: status.isLearner === true ? 'learner' : 'voter',
    leaderId: leaderId === '' || leaderId === '0' ? undefined : leaderId,
    version,
    dbSizeBytes: numberIn(status.dbSize),
    dbInUseBytes: status.dbSizeInUse === undefined ? undefined : numberIn(status.dbSizeInUse),
    revision: numberIn(header.revision),
    raftTerm: numberIn(status.raftTerm),
    raftIndex: numberIn(status.raftIndex),
    // etcd 3.3 does not report what it has applied.
    raftAppliedIndex: numberIn(version.startsWith('3.3.') ? status.raftIndex : status.raftAppliedIndex),
  };
}

/**
 * Reads the alarms from the errors in the member's status. This is the fallback for a user who may not run `alarm
 * list`.
 */
async function readAlarmsInStatus(client: Client): Promise<ValueOrReason<readonly Alarm[]>> {
  const out = await readEtcdctl(client, ['endpoint', 'status'], { timeoutS: 3 });
  const [first] = listIn(parseEtcdJson(out.stdout));
  if (first === undefined) return { why: lastLine(out.stderr) };
  const alarms = textsIn(mapIn(mapIn(first).Status).errors).flatMap(error => {
    const [, memberId = '0', kind] = /^(?:memberID:\s*(\d+)\s+)?alarm:\s*(\w+)/.exec(error) ?? [];
    return kind === undefined ? [] : [{ memberId: BigInt(memberId).toString(16), kind }];
  });
  return { value: alarms };
}

/** Returns the endpoints that serve linearizable reads. Do not use this on learners, which refuse such reads. */
export async function readHealth(client: Client, endpoints: readonly string[]): Promise<readonly string[]> {
  if (endpoints.length === 0) return [];
  const result = await attempt(async () => {
    // etcdctl exits with 1 if any endpoint is unhealthy, so use the JSON output instead of the exit status.
    const out = await readEtcdctl(client, ['endpoint', 'health'], { endpoints, timeoutS: 3 });
    return { value: listIn(parseEtcdJson(out.stdout)).map(mapIn) };
  });
  requireMeasured(client, result);
  if ('why' in result) return [];
  return result.value.filter(isHealthy).map(e => textIn(e.endpoint));
}

/**
 * From 3.5 on, etcdctl reports a responsive member as unhealthy during an alarm. It counts as healthy here, because
 * alarms are checked separately.
 */
export const isHealthy = ({ health, error }: Readonly<Record<string, Json>>): boolean =>
  health === true || textIn(error).startsWith('Active Alarm');

const ALARMS: Readonly<Record<number, string>> = { 1: 'NOSPACE', 2: 'CORRUPT' };

export async function readAlarms(client: Client): Promise<ValueOrReason<readonly Alarm[]>> {
  return attempt(async () => {
    const out = await readEtcdctl(client, ['alarm', 'list']);
    if (out.code !== 0) return await readAlarmsInStatus(client);
    return { value: alarmsIn(mapIn(parseEtcdJson(out.stdout))) };
  });
}

export function alarmsIn({ alarms }: Readonly<Record<string, Json>>): readonly Alarm[] {
  return listIn(alarms)
    .map(mapIn)
    .map(a => ({ memberId: textIn(a.memberID), kind: ALARMS[numberIn(a.alarm)] ?? String(numberIn(a.alarm)) }));
}

/** The hash of a member's data up to a revision; comparable only between equal `compactRevision`s. */
export interface DataHash {
  readonly hash: number;
  readonly compactRevision: number;
}

export async function readHash(
  client: Client,
  endpoints: readonly string[],
  revision: number,
): Promise<ValueOrReason<DataHash>> {
  return attempt(async () => {
    const out = await readEtcdctl(client, ['endpoint', 'hashkv', `--rev=${revision}`], {
      endpoints,
      timeoutS: LIMITS.hash.ms / 1000,
    });
    const [first] = listIn(parseEtcdJson(out.stdout));
    if (first === undefined) return { why: lastLine(out.stderr) };
    const hash = mapIn(mapIn(first).HashKV);
    return { value: { hash: numberIn(hash.hash), compactRevision: numberIn(hash.compact_revision) } };
  });
}

/** The revision of one member, once it has applied everything that the cluster has committed. */
export async function readCommittedRevision(
  client: Client,
  endpoints: readonly string[],
): Promise<ValueOrReason<number>> {
  return attempt(async () => {
    const out = await readEtcdctl(client, ['get', 'health'], { endpoints });
    const result = out.code === 0 ? parseEtcdJson(out.stdout) : undefined;
    return result === undefined
      ? { why: lastLine(out.stderr) }
      : { value: numberIn(mapIn(mapIn(result).header).revision) };
  });
}

/** Runs a read, and returns the reason instead of throwing if it fails, for example because the host is unreachable. */
export async function attempt<T>(read: () => Promise<ValueOrReason<T>>): Promise<ValueOrReason<T>> {
  try {
    return await read();
  } catch (error) {
    const why = describeFailure(error);
    if (isTimeout(error)) return { why, isUnmeasured: true };
    if (!(error instanceof Unreachable)) return { why };
    return error.presence === 'locked' ? { why, isUnreachable: true, isLocked: true } : { why, isUnreachable: true };
  }
}

/** Throws `NotMeasured` for a read that has timed out on its host, so that it cannot pass for a member that is down. */
export function requireMeasured({ probe }: Client, result: ValueOrReason<unknown> | undefined): void {
  if (result && 'why' in result && result.isUnmeasured) throw new NotMeasured([{ host: probe.name, why: result.why }]);
}
