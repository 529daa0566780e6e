// What surrounds etcd on a node: its network, its file systems and the other services.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { readCommand } from '../../host/read-command.ts';
import { LIST_SURROUNDINGS } from '../../host/scripts/inspections.ts';
import { parseSections } from '../../host/sections.ts';

interface Kind {
  /** The words that come before a thing of this kind in a sentence. */
  readonly noun: string;
  /** True if such a thing affects connections, so that it can also disturb the members on other nodes. */
  readonly isOfNetwork?: true;
  /** True if every node has its own, so that only a change means something. */
  readonly isOwn?: true;
}

const isOfNetwork = true;
const isOwn = true;

/** The kinds of things that `LIST_SURROUNDINGS` prints, by the name of their section. The most suspect come first. */
const KINDS = {
  iptables: { noun: 'the iptables rule', isOfNetwork },
  nftables: { noun: 'the nftables rule', isOfNetwork },
  'routing-rules': { noun: 'the routing rule', isOfNetwork },
  queues: { noun: 'the tc queueing discipline', isOfNetwork },
  'fixed-neighbours': { noun: 'the neighbour entry', isOfNetwork },
  'own-addresses': { noun: 'the address', isOfNetwork, isOwn },
  routes: { noun: 'the route', isOfNetwork },
  mtus: { noun: 'the MTU', isOfNetwork },
  'host-entries': { noun: 'the line of /etc/hosts', isOfNetwork },
  localhost: { noun: 'the address of localhost', isOfNetwork },
  resolver: { noun: 'the setting of the resolver', isOfNetwork },
  'kernel-settings': { noun: 'the kernel setting', isOfNetwork, isOwn },
  'file-systems': { noun: 'the mount', isOwn },
  services: { noun: 'the running unit', isOwn },
} satisfies Record<string, Kind>;

/** The things of each kind that could be listed. */
export type Surroundings = Readonly<Record<string, readonly string[]>>;

/** One thing, such as a rule of the firewall. */
export interface HostItem extends Kind {
  readonly kind: string;
  readonly line: string;
}

/** The script gives each list a second, and most take a hundredth. */
const LIMIT_MS = 5000;

/** Lists the surroundings of a host. Returns undefined if it does not answer in time. */
export async function readSurroundings(host: Probe): Promise<Surroundings | undefined> {
  const output = await orNothing(() =>
    host.read(readCommand(['sh', '-c', LIST_SURROUNDINGS], { timeoutMs: LIMIT_MS })),
  );
  return output && parseSurroundings(output.stdout);
}

export function parseSurroundings(output: string): Surroundings {
  const sections = new Map(parseSections(output).map(({ kind, text }) => [kind, text]));
  const listed = Object.keys(KINDS).filter(kind => sections.has(kind));
  return Object.fromEntries(listed.map(kind => [kind, [...new Set(sections.get(kind)?.match(/.+/g))]]));
}

/** Returns the things that only the first of two nodes has. A kind that one of them could not list is left out. */
export function onlyIn(first: Surroundings, second: Surroundings): readonly HostItem[] {
  return Object.entries<Kind>(KINDS).flatMap(([kind, about]) => {
    const lines = first[kind]?.filter(line => second[kind]?.includes(line) === false) ?? [];
    return lines.map(line => ({ ...about, kind, line }));
  });
}

export const describeHostItem = ({ noun, line }: HostItem): string => `${noun} "${line}"`;
