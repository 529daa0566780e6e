// etcd accepts any peer URL for a new member, but the member can join only if it advertises that URL itself.
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { Mismatch, SETUP } from '../../core/modules/mismatch.ts';
import { addressesIn, hostOfMember } from '../../core/survey/placement.ts';
import { otherHost } from '../../etcd/client/client.ts';
import type { Member } from '../../etcd/model/cluster.ts';
import { comparePeerUrls } from '../../etcd/model/preconditions/node-states.ts';
import { describeCluster } from '../../platforms/describe.ts';
import { isAddress } from '../../platforms/pki/request.ts';

interface NewMember {
  readonly name: string;
  readonly peerUrl: string;
}

/** Throws `Mismatch` if the new member's etcd would not have this peer URL. */
export async function checkPeerUrl(
  probe: Probe,
  { name, peerUrl }: NewMember,
  members: readonly Member[],
): Promise<void> {
  const hostOfUrl = hostOfMember(probe, '', [peerUrl]);
  const node = probe.group('all').includes(name) ? name : hostOfUrl;
  const resembles = (urls: readonly string[]): boolean => comparePeerUrls(urls, peerUrl) !== 'wrong';
  const isUsual = members.some(({ peerUrls }) => resembles(peerUrls));
  if (node === undefined || (isUsual && node === hostOfUrl)) return;

  const [head = probe.name] = probe.platform.controlHosts(probe);
  const site = await orNothing(() => describeCluster(otherHost(probe, head)));
  const nodeUrls = site?.all_peer_urls[node] ?? [];
  if (!site || nodeUrls.length === 0 || comparePeerUrls(nodeUrls, peerUrl) === 'fits') return;

  // A name that the inventory lacks may be an alias of the node.
  const isElsewhere =
    hostOfUrl === undefined ? addressesIn([peerUrl, ...nodeUrls]).every(isAddress) : hostOfUrl !== node;
  // Unless the platform writes etcd's settings, a later task may give the member any URL except its client URL.
  const isWrong = site.traits.writes_settings
    ? isElsewhere || !resembles(nodeUrls)
    : comparePeerUrls([peerUrl], site.client_urls[node] ?? '') === 'fits';
  if (isWrong)
    throw new Mismatch(
      SETUP,
      'invalid-value',
      `etcd on ${node} would have the peer URL ${nodeUrls.join(', ')}, so it could not join as ${peerUrl}`,
      {
        note: 'correct `peer_url`; `etcd_site` returns that of each node in `peer_urls`',
      },
    );
}
