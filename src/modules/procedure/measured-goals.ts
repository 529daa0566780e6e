// The goals of procedures that only the running members can show. A dry run cannot predict them.

import type { Probe } from '../../core/host.ts';
import { type Static, Type } from '../../core/schema.ts';
import { lastLine, otherHost, readEtcdctl } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { comparableHashes } from '../../etcd/client/hashes.ts';
import type { ClusterView } from '../../etcd/client/read-cluster.ts';
import { inMib, isFragmented, readSpace } from '../../etcd/client/space.ts';
import { displayName, hasPeerUrl, isStarted, type ObservedMember, votersOf } from '../../etcd/model/cluster.ts';
import { bootOf } from '../../host/boot.ts';
import { platformOf } from '../../platforms/registry.ts';

const text = (description: string) => Type.Optional(Type.String({ description }));
const byName = (description: string) => Type.Optional(Type.Record(Type.String(), Type.String(), { description }));

export const measuredGoals = Type.Object({
  healthy: Type.Optional(Type.Array(Type.String(), { description: 'Nodes whose members must be healthy.' })),
  same_data: Type.Optional(
    Type.Array(Type.String(), {
      description: 'Nodes whose voters must have the same data as most of the healthy voters.',
    }),
  ),
  leader: text('The node or member that must lead.'),
  not_leader: text('The node or member that must not lead.'),
  version: text('The version of etcd that every member must run.'),
  peer_urls: byName('By node: the peer URLs that etcd must list for its member, separated by commas.'),
  restarted: byName('By node: the `process` that `etcd_restart_check` has reported. Another one must run now.'),
  compacted: Type.Optional(
    Type.Integer({ description: 'The revision before which no healthy voter may have any history.' }),
  ),
  defragmented: Type.Optional(
    Type.Record(Type.String(), Type.Integer(), {
      description:
        'By member: the size of its file before. The file must be smaller now, or have little unused space. All other members that have ever started must report their sizes.',
    }),
  ),
  cleared_alarm: text('An alarm that must not be raised, such as `NOSPACE`.'),
});

export type MeasuredGoals = Static<typeof measuredGoals>;

type Goals = Required<MeasuredGoals>;

/** Returns a sentence for each way in which the cluster falls short of the goal. */
type GoalTest<Goal> = (goal: Goal, seen: ClusterView) => readonly string[] | Promise<readonly string[]>;

const CHECKS: { readonly [Name in keyof Goals]: GoalTest<Goals[Name]> } = {
  healthy: (nodes, seen) =>
    nodes.filter(node => memberCalled(node, seen)?.health !== 'healthy').map(node => `${node} has no healthy member`),

  async same_data(nodes, seen) {
    const healthy = votersOf(seen.cluster.members).filter(({ health }) => health === 'healthy');
    if (healthy.length < 2) return [];
    const { hashes } = await comparableHashes(seen.client, healthy);
    return nodes.flatMap(node => {
      const own = hashes.find(({ memberId }) => memberId === memberCalled(node, seen)?.id);
      const differing = hashes.filter(({ hash }) => own && hash !== own.hash).map(({ name }) => name);
      return differing.length * 2 < hashes.length ? [] : [`${node} serves other data than ${differing.join(', ')}`];
    });
  },

  leader: (name, seen) => (leads(name, seen) ? [] : [`${name} is not the leader`]),

  not_leader: (name, seen) => (leads(name, seen) ? [`${name} is the leader`] : []),

  version: (version, { cluster }) =>
    cluster.members
      .filter(({ status }) => status?.version !== version)
      .map(member => `${displayName(member)} ${member.status ? `runs ${member.status.version}` : 'does not answer'}`),

  peer_urls: (byNode, seen) =>
    Object.entries(byNode).flatMap(([node, urls]) => {
      const member = memberCalled(node, seen);
      const isListed = member !== undefined && urls.split(',').every(url => hasPeerUrl(member, url));
      return isListed ? [] : [`etcd does not list ${node} at ${urls}`];
    }),

  restarted: (byNode, { client }) =>
    forEach(Object.entries(byNode), async ([node, before]) =>
      (await processOn(otherHost(client.probe, node))) === before ? `etcd on ${node} was not restarted` : undefined,
    ),

  compacted(revision, { client, cluster }) {
    const healthy = revision > 1 ? votersOf(cluster.members).filter(({ health }) => health === 'healthy') : [];
    return forEach(healthy, async member => {
      const out = await readEtcdctl(client, ['get', 'health', `--rev=${revision - 1}`], {
        endpoints: member.clientUrls,
      });
      if (out.code === 0) return `${displayName(member)} still has the history before revision ${revision}`;
      if (out.stderr.includes('has been compacted')) return undefined;
      return `the history of ${displayName(member)} cannot be read: ${lastLine(out.stderr)}`;
    });
  },

  defragmented: (sizesBefore, { client, cluster }) =>
    forEach(cluster.members.filter(isStarted), async member => {
      const name = displayName(member);
      const space = member.status ? await readSpace(client, member) : { why: 'it does not answer' };
      if ('why' in space) return `the database of ${name} cannot be measured: ${space.why}`;
      const { size, inUse } = space.value;
      const hasNotShrunk = size >= (sizesBefore[name] ?? Number.POSITIVE_INFINITY);
      if (!hasNotShrunk || !isFragmented(space.value)) return undefined;
      return `the database of ${name} still takes ${inMib(size)} for ${inMib(inUse)} of data`;
    }),

  cleared_alarm: (alarm, { cluster }) =>
    cluster.alarms.some(({ kind }) => kind === alarm) ? [`the alarm ${alarm} is still raised`] : [],
};

const isGoalName = (name: string): name is keyof Goals => Object.hasOwn(CHECKS, name);

export const hasMeasuredGoals = (given: MeasuredGoals): boolean => Object.keys(given).some(isGoalName);

/** Measures the given goals, and returns a sentence for each shortfall. */
export async function missedGoals(given: Partial<Goals>, seen: ClusterView): Promise<readonly string[]> {
  const check = async <Name extends keyof Goals>(name: Name): Promise<readonly string[]> => {
    const goal: Goals[Name] | undefined = given[name];
    return goal === undefined ? [] : await CHECKS[name](goal, seen);
  };
  return (await Promise.all(Object.keys(given).filter(isGoalName).map(check))).flat();
}

/** Returns a string that identifies the process of etcd on a host, and changes with every restart or reboot. */
export async function processOn(host: Probe): Promise<string> {
  const [boot, { pid }] = await Promise.all([bootOf(host), platformOf(host.cluster).etcd.readProcess(host)]);
  return `${boot} ${pid}`;
}

async function forEach<T>(items: readonly T[], check: (item: T) => Promise<string | undefined>): Promise<string[]> {
  return (await Promise.all(items.map(check))).filter(shortfall => shortfall !== undefined);
}

/** Finds a member by its node, or else by its name or a peer URL. */
function memberCalled(name: string, { client, cluster: { members } }: ClusterView): ObservedMember | undefined {
  const onNode = members.find(member => nodeOf(client.probe, member) === name);
  return onNode ?? members.find(member => member.name === name || hasPeerUrl(member, name));
}

function leads(name: string, seen: ClusterView): boolean {
  const member = memberCalled(name, seen);
  return member !== undefined && member.id === seen.cluster.leaderId;
}
