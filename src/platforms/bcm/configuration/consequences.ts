// Works out what CMDaemon will do after a change of its configuration. It stops etcd on a node that has lost the role,
// starts it on one that has gained it, and restarts it where its flags have changed. Whether it restarts the other
// members too is an open question, so the run waits for that as for a restart that is only possible.

import type { Risk, ServiceRisk } from '../../../core/guard.ts';
import type { Probe } from '../../../core/host.ts';
import type { Configuration, Consequences, NodeWithRole } from '../../../core/platform/configuration.ts';
import { changedFlags } from '../../../etcd/model/options.ts';
import { bcmCluster } from '../cluster.ts';
import { readReactionMs } from '../commits/pace.ts';
import { headOf } from '../provisioning.ts';

/** A node that has the role both before and after the change. */
interface Kept {
  readonly was: NodeWithRole;
  readonly is: NodeWithRole;
}

const namesOf = (nodes: readonly NodeWithRole[]): readonly string[] => nodes.map(({ node }) => node);

/** Returns the consequences for each cluster that has any. */
export async function consequencesOf(
  probe: Probe,
  before: Configuration,
  after: Configuration,
): Promise<readonly Consequences[]> {
  const withinMs = await readReactionMs(headOf(probe));
  const clusters = [...new Set([...before.nodes, ...after.nodes].map(({ cluster }) => cluster))];
  const all = clusters.map(cluster => {
    const nodesIn = ({ nodes }: Configuration) => nodes.filter(node => node.cluster === cluster);
    return consequencesIn(cluster, nodesIn(before), nodesIn(after), withinMs);
  });
  return all.filter(({ changes }) => changes.length > 0);
}

function consequencesIn(
  cluster: string,
  before: readonly NodeWithRole[],
  after: readonly NodeWithRole[],
  withinMs: number,
): Consequences {
  const kept = after.flatMap(is => before.filter(was => was.node === is.node).map((was): Kept => ({ was, is })));
  const keptIf = (test: (pair: Kept) => boolean): readonly NodeWithRole[] => kept.filter(test).map(({ is }) => is);
  const lost = before.filter(({ node }) => !namesOf(after).includes(node));
  const gained = after.filter(({ node }) => !namesOf(before).includes(node));
  // With another data directory or peer URL, the member does not come back.
  const displaced = keptIf(({ was, is }) => was.identity !== is.identity);
  const changed = kept.filter(({ was, is }) => was.identity === is.identity && hasOtherFlags({ was, is }));
  const moved = keptIf(({ was, is }) => was.source.name !== is.source.name || was.options.join() !== is.options.join());
  const endangered = keptIf(({ was, is }) => is.harmOfBoot !== undefined && is.harmOfBoot !== was.harmOfBoot);

  const remaining = keptIf(({ was, is }) => was.identity === is.identity);
  const reconfigured = changed.map(({ is }) => is);
  const restarted =
    gained.length > 0 ? remaining : remaining.filter(one => reconfigured.includes(one) || moved.includes(one));
  const { access } = bcmCluster(cluster);
  const service = (
    effect: ServiceRisk['effect'],
    nodes: readonly NodeWithRole[],
    more: Partial<ServiceRisk> = {},
  ): Risk[] =>
    nodes.length === 0
      ? []
      : [{ kind: 'service', effect, hosts: namesOf(nodes), together: nodes.length > 1, access, ...more }];
  const possible = (nodes: readonly NodeWithRole[]): Partial<ServiceRisk> => {
    const hosts = namesOf(nodes.filter(one => !reconfigured.includes(one)));
    return hosts.length > 0 ? { mayRestart: { by: 'BCM', hosts, withinMs } } : {};
  };
  const changedOptions = Object.fromEntries(
    changed.map(({ was, is }) => [is.node, changedFlags(was.options, is.options)]),
  );
  const effects = [
    ...service('stop', [...lost, ...displaced], possible(remaining)),
    ...service('restart', restarted, { ...possible(restarted), roleOptions: optionsOf(restarted), changedOptions }),
    ...startsOf(gained),
  ];
  const clause = (nodes: readonly NodeWithRole[], text: string): string[] =>
    nodes.length === 0 ? [] : [text.replace('NODES', () => namesOf(nodes).join(', '))];
  const changes = [
    ...clause(lost, "taken etcd's role from NODES"),
    ...clause(gained, "given etcd's role to NODES"),
    ...clause(displaced, 'given etcd on NODES another data directory or peer URL'),
    ...clause(
      remaining.filter(one => reconfigured.includes(one) || moved.includes(one)),
      "changed etcd's settings on NODES",
    ),
    ...clause(endangered, `given NODES ${endangered[0]?.harmOfBoot}`),
  ];
  const wipes =
    endangered.length > 0
      ? service(
          'wipe',
          after.filter(({ harmOfBoot }) => harmOfBoot !== undefined),
        )
      : [];
  return { cluster, changes, effects, wipes };
}

const hasOtherFlags = ({ was, is }: Kept): boolean =>
  was.settings !== is.settings || Object.keys(changedFlags(was.options, is.options)).length > 0;

const optionsOf = (nodes: readonly NodeWithRole[]): Record<string, readonly string[]> =>
  Object.fromEntries(nodes.map(({ node, options }) => [node, options]));

function startsOf(gained: readonly NodeWithRole[]): readonly Risk[] {
  const [first] = gained;
  if (!first) return [];
  const changedOptions = Object.fromEntries(gained.map(({ node, options }) => [node, changedFlags([], options)]));
  const starts = namesOf(gained);
  return [
    { kind: 'configuration', overlay: first.source.name, starts, roleOptions: optionsOf(gained), changedOptions },
  ];
}
