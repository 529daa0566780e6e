import { seeStatus } from '../../core/commands/choice.ts';
import { AnswerLost, Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { accessOf, givenAccess } from '../../etcd/client/access.ts';
import { lastLine, otherHost, runEtcdctl } from '../../etcd/client/client.ts';
import { findMemberOrNode, MEMBER_PATTERN, nodeOf } from '../../etcd/client/find-member.ts';
import { etcdctlWord, withModule } from '../../etcd/client/manual-steps.ts';
import type { ClusterView } from '../../etcd/client/read-cluster.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { accessParams } from '../../etcd/client/schemas.ts';
import type { Space } from '../../etcd/client/space.ts';
import { inMib, isFragmented, readSpace } from '../../etcd/client/space.ts';
import type { ObservedMember } from '../../etcd/model/cluster.ts';
import { freeMegabytes } from '../../host/disk-usage.ts';
import { serviceRisk } from '../common/service-risk.ts';

const params = closedObject({
  member: Type.String({ pattern: MEMBER_PATTERN, description: 'The name of the member, or its peer URL.' }),
  always: Type.Boolean({
    default: false,
    description:
      'Defragment even if little space would be freed. Useful right after a compaction, which etcd still continues in the background.',
  }),
  ...accessParams,
});

const returns = Type.Object({
  member: Type.String(),
  size: Type.Integer({ description: 'The size of the database in bytes.' }),
  size_before: Type.Integer({ description: 'The size before the defragmentation, in bytes.' }),
});

/** The time limit for a defragmentation, which rewrites the member's whole database and can take minutes. */
const TIMEOUT_S = 900;

interface MemberDatabase {
  readonly host: string;
  readonly urls: readonly string[];
  readonly size: number;
}

export const etcdDefragment = converge<typeof params, typeof returns, MemberDatabase>({
  name: 'etcd_defragment',
  guarded: true,
  summary: 'Returns unused space in the database of a member to the file system.',
  description: [
    'Does nothing if less than a tenth of the file, or less than 1 MiB, would be freed. The member does not answer during the defragmentation, so the',
    'guards treat it as a restart: every voter must be healthy, and leadership is moved away first. It also works during the NOSPACE alarm. Defragment one',
    'member after the other, with `wait_for_member` in between.',
    '',
    'The task fails first unless the disk has room for a second copy of the data in use, a tenth more, and 64 MB. The history of the keys counts as in use: run `etcd_compact` first.',
  ].join('\n'),
  params,
  returns,
  examples: [{ title: 'A follower', yaml: '- etcd_defragment:\n    member: node002' }],
  async observe(probe, p, applied) {
    const seen = await readCluster(probe, accessOf(probe, p));
    const member = memberNamed(seen, p.member);
    const space = await readSpace(seen.client, member);
    if ('why' in space) return { kind: 'unknown', why: `${p.member}: ${space.why}` };
    const { size } = space.value;
    const state = { host: nodeOf(probe, member) ?? member.name, urls: member.clientUrls, size };
    const result = { member: member.name, size, size_before: applied?.size ?? size };
    if (applied || !(p.always || isFragmented(space.value))) return { kind: 'same', state, result };
    // How much data a compaction leaves is known only when it has been made.
    if (!probe.assumed.some(({ kind }) => kind === 'compaction')) await checkRoom(probe, member, space.value);
    return { kind: 'differs', state, changes: [changeOf(p.member, space.value)], foreseen: result };
  },
  risks: (p, { host }) => [{ ...serviceRisk('restart', [host], givenAccess(p)), keepsProcess: true }],
  async apply(host, p, { urls, size }) {
    const { client, cluster } = await readCluster(host, accessOf(host, p));
    host.progress({ text: `${p.member} is rewriting its database of ${inMib(size)}` });
    const out = await runEtcdctl(host, client, ['defrag'], { endpoints: urls.slice(0, 1), timeoutS: TIMEOUT_S });
    if (out.code === 0) return { size_before: size };
    const why = lastLine(`${out.stdout}\n${out.stderr}`);
    if (/timed out|deadline exceeded/.test(why)) throw new AnswerLost(client.probe.name, 'etcdctl defrag', why);
    const member = cluster.members.find(({ clientUrls }) => clientUrls.some(url => urls.includes(url)));
    const node = (member && nodeOf(host, member)) ?? p.member;
    throw new Failure('command-failed', `${p.member} was not defragmented: ${why}`, {
      choices: [
        { purpose: 'Check that there is space for a second copy of its database', command: `ssh ${node} df -h` },
      ],
    });
  },
  byHand(p, { cluster, etcdHosts: [first = ''] }, { urls }) {
    const access = accessOf({ cluster }, p);
    if (access.endpoints) return [{ host: first, command: `${etcdctlWord({ ...access, endpoints: urls })} defrag` }];
    const etcdctl = `ETCDCTL_ENDPOINTS=${urls[0]} ${etcdctlWord(access)} --command-timeout=${TIMEOUT_S}s defrag`;
    return [{ host: first, command: withModule(access, etcdctl) }];
  },
  settleMs: () => 60_000,
});

/** The size of a write-ahead log segment. The log keeps growing during a defragmentation. */
const WAL_SEGMENT_BYTES = 64_000_000;

/**
 * Checks that the member has enough disk space, because etcd may exit if the disk fills up during a defragmentation.
 * The check is skipped if the host is unknown or does not report its data directory.
 */
async function checkRoom(probe: Probe, member: ObservedMember, { inUse }: Space): Promise<void> {
  const node = nodeOf(probe, member);
  if (node === undefined) return;
  const host = otherHost(probe, node);
  const dataDir = (await orNothing(() => readSettings(host)))?.running?.dataDir;
  if (dataDir === undefined) return;
  const [free, needed] = [(await freeMegabytes(host, dataDir)) * 2 ** 20, 1.1 * inUse + WAL_SEGMENT_BYTES];
  if (free >= needed) return;
  throw new Failure(
    'task-failed',
    `${dataDir} on ${node} has ${inMib(free)} free, and a defragmentation needs ${inMib(needed)} for a second copy of the data`,
    { choices: [{ purpose: 'Free space on that disk first', command: `ssh ${node} df -h ${dataDir}` }] },
  );
}

function memberNamed({ cluster, client }: ClusterView, name: string): ObservedMember {
  const member = findMemberOrNode(client.probe, cluster.members, name, 'member');
  if (member) return member;
  throw new Failure('task-failed', `${name} is not a member`, { choices: [seeStatus('To see the members')] });
}

const changeOf = (member: string, { size, inUse }: Space) => ({
  what: `${member}: size of the database`,
  before: inMib(size),
  after: `about ${inMib(Math.min(size, inUse))}`,
});
