import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { Change } from '../../core/module.ts';
import { converge } from '../../core/module.ts';
import type { Static } from '../../core/schema.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { accessOf, givenAccess } from '../../etcd/client/access.ts';
import { failureOfChange, leaderEndpoints, membersAfter, runChange } from '../../etcd/client/change.ts';
import { type Client, curlArgv, curlError } from '../../etcd/client/client.ts';
import { findMemberOrNode } from '../../etcd/client/find-member.ts';
import { etcdctlLine } from '../../etcd/client/manual-steps.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { accessParams } from '../../etcd/client/schemas.ts';
import type { Member } from '../../etcd/model/cluster.ts';
import { displayName, hasPeerUrl } from '../../etcd/model/cluster.ts';
import { readCommand } from '../../host/read-command.ts';

const params = closedObject({
  name: Type.String({ pattern: '^[A-Za-z0-9._-]+$', description: 'The name or the node of the member.' }),
  peer_url: Type.String({
    pattern: '^https?://[^,\\s]+(,https?://[^,\\s]+)*$',
    description: 'The URL at which other members reach it, or several with commas.',
  }),
  ...accessParams,
});

const returns = Type.Object({
  member_id: Type.String({ description: 'In hex.' }),
  peer_url: Type.String(),
});

type Params = Static<typeof params>;

export const etcdPeerUrl = converge<typeof params, typeof returns, Member>({
  name: 'etcd_peer_url',
  guarded: true,
  summary: 'Corrects the peer URL that an etcd cluster lists for a member.',
  description: [
    'Other members reach a member only at the URL in their member list, whatever its own options are. A member with a wrong URL in the list keeps working as long as it',
    'can reach the others. But after its next start it can get no snapshot from them, and meanwhile etcd adds no member.',
    '',
    'The new URL is listed only if a member answers there with a certificate that the cluster trusts. Nothing is restarted.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'List node003 at the URL where it listens',
      yaml: ['- etcd_peer_url:', '    name: node003', '    peer_url: https://10.141.0.3:2380'].join('\n'),
    },
  ],
  async observe(probe, p) {
    const { cluster, client } = await readCluster(probe, accessOf(probe, p));
    const member = findMemberOrNode(probe, cluster.members, p.name, 'name');
    if (!member)
      throw new Failure('task-failed', `${p.name} is not a member`, { choices: [seeStatus('To see the members')] });
    const { id, peerUrls } = member;
    const urls = p.peer_url.split(',');
    if (peerUrls.length === urls.length && urls.every(url => hasPeerUrl(member, url)))
      return { kind: 'same', state: member, result: { member_id: id, peer_url: p.peer_url } };
    // Before 3.5.31, a learner would count as a voter after this change (etcd-io/etcd #21694).
    if (member.role === 'learner')
      throw new Failure('task-failed', `${p.name} is a learner, and etcd may treat it as a voter after such a change`, {
        choices: [
          {
            purpose: 'Cancel its addition, then add it again',
            command: { playbook: 'cancel-add', inputs: { node: p.name } },
          },
        ],
      });
    const other = cluster.members.find(one => one !== member && urls.some(url => hasPeerUrl(one, url)));
    if (other) throw new Failure('task-failed', `${p.peer_url} is the peer URL of ${displayName(other)}`);
    for (const url of urls) await mustAnswer(client, url);
    const wanted: Change = { what: `peer URL of ${p.name}`, before: peerUrls.join(', '), after: p.peer_url };
    return { kind: 'differs', state: member, changes: [wanted], foreseen: { member_id: id, peer_url: p.peer_url } };
  },
  risks: (p, member) => [
    {
      kind: 'membership',
      change: 'update',
      member: { id: member.id, name: member.name, peerUrl: p.peer_url },
      answers: true,
      access: givenAccess(p),
    },
  ],
  expectedRisks: ({ name }) => [
    {
      kind: 'membership',
      change: 'update',
      member: typeof name === 'string' ? { name } : {},
      answers: true,
      access: {},
    },
  ],
  async apply(host, p, { id }) {
    const { client, cluster } = await readCluster(host, accessOf(host, p));
    const outcome = await runChange(host, client, updateCommand(id, p), leaderEndpoints(cluster));
    if (outcome.kind === 'done') return undefined;
    // If the answer was lost, the member list shows whether the change was made.
    const members = outcome.kind === 'unknown' ? await membersAfter(host, accessOf(host, p)) : [];
    if (members.some(member => member.id === id && hasPeerUrl(member, p.peer_url))) return undefined;
    throw failureOfChange(`etcd did not list ${p.name} at ${p.peer_url}`, outcome);
  },
  byHand: (p, { cluster, etcdHosts }, { id }) => [
    {
      host: p.via?.[0] ?? etcdHosts[0] ?? '',
      command: etcdctlLine(accessOf({ cluster }, p), shellCommand(updateCommand(id, p))),
    },
  ],
  settleMs: () => 10_000,
});

const updateCommand = (id: string, { peer_url: url }: Params): readonly string[] => [
  'member',
  'update',
  id,
  `--peer-urls=${url}`,
];

/** Throws Failure `task-failed` if no member with a certificate of the same CA answers at the URL. */
async function mustAnswer(client: Client, url: string): Promise<void> {
  const get = (...flags: readonly string[]) =>
    client.probe.read(readCommand([...curlArgv(client, url, 'version'), ...flags], { timeoutMs: 10_000 }));
  // The peer port supports only HTTP/1.1. A curl before 7.33 knows no later version, and rejects the option with status 2.
  const first = await get('--http1.1');
  const { code, stderr } = first.code === 2 ? await get() : first;
  if (code === 0) return;
  throw new Failure('task-failed', `no member answers at ${url}: ${curlError(stderr)}`, {
    note: 'check where the member listens (--listen-peer-urls of its etcd), and that its certificate has that address',
    choices: [seeStatus('To see what the member needs')],
  });
}
