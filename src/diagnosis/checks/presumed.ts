import type { NodeState, PlacedCluster, PlacedMember } from '../situation.ts';

/** The cluster where nobody lists its members: the nodes that run etcd or should, and whom their logs name. */
export function presumedCluster(nodes: readonly NodeState[]): PlacedCluster {
  const peers = new Map(nodes.flatMap(({ report }) => [...(report?.peers ?? [])]));
  const peerOn = (node: NodeState) => [...peers].find(([, url]) => isAt(node, url));
  const known = nodes.flatMap((node): readonly PlacedMember[] => {
    const { name, role, report, status } = node;
    const owner = report?.data.owner;
    const [peerId, peerUrl] = peerOn(node) ?? [];
    if (role === null && !owner && peerId === undefined) return [];
    const urls = report?.settings.get('initial-advertise-peer-urls')?.split(',');
    const neverStarted = role === null && report !== undefined && !owner;
    return [
      {
        id: owner?.memberId ?? peerId ?? name,
        name: neverStarted ? '' : name,
        node: name,
        role: status?.role ?? 'voter',
        peerUrls: urls ?? (peerUrl === undefined ? [] : [peerUrl]),
        clientUrls: [],
        health: status ? 'healthy' : 'unhealthy',
        ...(status && { status }),
      },
    ];
  });
  const absent = [...peers].filter(
    ([id, url]) => !known.some(one => one.id === id) && !nodes.some(node => isAt(node, url)),
  );
  const strangers = absent.map(
    ([id, url]): PlacedMember => ({
      id,
      name: '',
      role: 'voter',
      peerUrls: [url],
      clientUrls: [],
      health: 'unhealthy',
    }),
  );
  const id = nodes.map(({ report }) => report?.data.owner?.clusterId).find(Boolean) ?? '';
  return { id, members: [...known, ...strangers], alarms: [], linearizable: false };
}

function isAt({ name, address, report }: NodeState, url: string): boolean {
  const own = report?.settings.get('initial-advertise-peer-urls')?.split(',');
  return own?.includes(url) || [name, address].includes(URL.parse(url)?.hostname ?? '');
}
