// The ways in which real BCM sites differ from the one of the vendor's article. A lab has any set of them.
import { digest } from '../../core/digest.ts';
import { type HostName, headNode, isHeadNode } from '../names.ts';
import { LabProblem } from '../problem.ts';
import type { Release } from '../releases.ts';
import { type AnswerTrait, allAnswers, isAnswer, whyImpossible } from './open-questions.ts';

/** The seconds that the traits of a slow site add. */
const DELAYS_S = {
  'slow-shell': 5,
  'slow-cmsh': 10,
  'slow-start': 200,
  'slow-storage': 900,
  'slow-installer': 100,
} as const;

export const traits = {
  'head-member': 'the head node is the first member, in place of the first node',
  'cluster-name': 'the etcd cluster is `kube-research`, and only its members and the head node have its module',
  'member-names': 'members are called `etcd-HOST`',
  'peer-certificate': 'a member has one certificate for its peers and another for clients',
  'settings-file':
    'etcd has its settings from `cm-etcd.conf`, an environment file, as it always has with BCM 10 and 11',
  'second-network': 'hosts have a second address, in 10.142.0.0/16, and etcd uses that one',
  'device-role': 'the first member has its role on the device, not from the overlay',
  'bare-node': 'the last node lacks the package cm-etcd, unless it is a member',
  'no-kubeadm-manage': '`cm-kubeadm-manage` is not installed; a copy lies in `/root`',
  'edited-api-server': 'the manifests of the API servers have options that kubeadm does not know of',
  'stacked-control-plane':
    'the API servers run on the hosts of the first three members, not on the head node and the first node',
  'late-installer': 'the node installer asks for its confirmation ten seconds after it has begun',
  'no-power-control': 'BCM can neither switch a node on nor reset it',
  'https-proxy': 'root has `https_proxy` set to a proxy that does not answer',
  'noisy-login': "root's shell prints at each login, with escape codes and without a line break",
  rhel7: 'as `sles12`, and systemctl, journalctl, sync and curl act like those of RHEL 7',
  rhel8: '`/bin/sh` is bash and the journal is kept in memory, as on RHEL 8 and 9',
  sles12: 'as `sles15`, and ssh and setpriv refuse what those of SLES 12 do not know',
  sles15: 'as `rhel8` and `ubuntu20` together',
  ubuntu20: 'stat has no times of creation, as on Ubuntu 18.04 and 20.04',
  'module-loaded': "root's shell loads the module `etcd` at each login",
  'cmsh-forms': 'cmsh prints ranges of nodes, events amid its answers, and faults without the column `Code`',
  'other-ports': 'etcd listens on the ports 5001 and 5002',
  'slow-shell': `root's \`.bashrc\` takes ${DELAYS_S['slow-shell']} s in each session of ssh`,
  'slow-cmsh': `each call of cmsh takes ${DELAYS_S['slow-cmsh']} s longer`,
  'slow-start': `the unit of etcd needs ${DELAYS_S['slow-start']} s to open an existing database`,
  'slow-storage': 'a snapshot takes half a minute, and 15 minutes in memory',
  'slow-installer': `an ordinary boot spends ${DELAYS_S['slow-installer']} s in the node installer, at the speed of CMDaemon`,
} as const;

export type Trait = keyof typeof traits | AnswerTrait;

/** The traits of a site. The site in the vendor's article has none. */
export type SiteTraits = readonly Trait[];

/** Returns the seconds that a trait adds, or 0 if the site does not have it. */
export const delayOf = (site: SiteTraits, trait: keyof typeof DELAYS_S): number =>
  site.includes(trait) ? DELAYS_S[trait] : 0;

const isTrait = (word: string): word is Trait => Object.hasOwn(traits, word) || isAnswer(word);
const allTraits: SiteTraits = [...Object.keys(traits).filter(isTrait), ...allAnswers];
/** The traits from which a seed draws. Those that make a run take many times as long, or wait for a person, have to be named. */
export const drawnTraits: SiteTraits = allTraits.filter(
  trait => !isAnswer(trait) && !(trait in DELAYS_S) && trait !== 'no-power-control',
);
const traitsSince10: SiteTraits = ['no-kubeadm-manage', 'edited-api-server', 'stacked-control-plane', 'other-ports'];

/** Reads `--site`: seeds and names of traits, separated by commas. A seed draws no answers to open questions, and no delays. */
export function readSite(text: string, { name, staticPods }: Release): SiteTraits {
  const possible = allTraits.filter(trait => staticPods || !traitsSince10.includes(trait));
  const chosen = text.split(',').flatMap((word): SiteTraits => {
    if (/^\d+$/.test(word))
      return possible.filter(trait => drawnTraits.includes(trait) && isDrawn(Number(word), trait));
    if (!isTrait(word))
      throw new LabProblem('usage', `"${word}" is neither a seed nor a trait of a site: ${allTraits.join(', ')}`);
    if (!possible.includes(word)) throw new LabProblem('usage', `--site ${word} needs --bcm 10 or 11`);
    return [word];
  });
  const why = whyImpossible(chosen, name);
  if (why !== undefined) throw new LabProblem('usage', `--site ${why}`);
  return allTraits.filter(trait => chosen.includes(trait));
}

/**
 * Decides whether a seed selects a trait. Each trait is drawn independently, so that adding one does not change a
 * seed's other traits.
 */
const isDrawn = (seed: number, trait: Trait): boolean => digest('sha256', `${seed} ${trait}`).readUInt8(0) < 128;

/** BCM's name of the Kubernetes cluster, from which its setup derives the other names. */
export const kubeClusterOf = (site: SiteTraits): string => (site.includes('cluster-name') ? 'research' : 'default');
export const etcdClusterOf = (site: SiteTraits): string => `kube-${kubeClusterOf(site)}`;

export const etcdPortsOf = (site: SiteTraits): { readonly client: number; readonly peer: number } =>
  site.includes('other-ports') ? { client: 5001, peer: 5002 } : { client: 2379, peer: 2380 };

/** Returns the address that etcd uses on the host with this `ip`. It replaces `$ip` in etcd's URLs. */
export const etcdAddressOf = (site: SiteTraits, ip: string): string =>
  site.includes('second-network') ? ip.replace(/^10\.141\./, '10.142.') : ip;

/** Returns all addresses of the host with this `ip`. */
export const addressesOf = (site: SiteTraits, ip: string): readonly string[] => [
  ...new Set([ip, etcdAddressOf(site, ip)]),
];

/** The hosts that are members in a new lab. */
export function firstMembers(site: SiteTraits, nodes: readonly HostName[], count: number): readonly string[] {
  const hosts = site.includes('head-member') ? nodes.with(0, headNode) : nodes;
  return hosts.slice(0, count).map(({ name }) => name);
}

/** The hosts that run the API servers of BCM 10 and 11. */
export function controlPlaneOf(site: SiteTraits, nodes: readonly HostName[]): readonly string[] {
  if (site.includes('stacked-control-plane')) return firstMembers(site, nodes, 3);
  return [headNode, ...nodes.slice(0, 1)].map(({ name }) => name);
}

/**
 * Whether the software image of a host lacks etcd's programs: the package cm-etcd, or under kubeadm any etcd at all.
 */
export function lacksEtcd(
  lab: {
    readonly site: SiteTraits;
    readonly hosts: readonly HostName[];
    readonly members: readonly string[];
    readonly kubeadm?: object | undefined;
  },
  { name }: HostName,
): boolean {
  if (lab.kubeadm) return !isHeadNode({ name });
  return lab.site.includes('bare-node') && lab.hosts.at(-1)?.name === name && !lab.members.includes(name);
}
