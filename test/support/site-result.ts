import type { SiteParameter } from '../../src/modules/procedure/situation.ts';

const NODES = ['node001', 'node002', 'node003', 'node004'];

/** Returns the result of `etcd_site` for the article's site of four nodes, with these voters. */
export const siteOf = (voters: string[], inputs = ''): SiteParameter => ({
  ...{ platform: 'bcm', overlay: 'kube-default-etcd', learners_overlay: 'kube-default-etcd-learners', inputs },
  peer_urls: Object.fromEntries(NODES.map((node, i) => [node, `https://10.141.0.${i + 1}:2380`])),
  ...{ nodes: voters, configured_nodes: voters, joining_nodes: [], taken_nodes: [], bound_nodes: [] },
  free_nodes: NODES.filter(node => !voters.includes(node)),
});
