// Most procedures read the cluster through its usual hosts. This file chooses other hosts for the remaining procedures,
// based on their inputs.
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { otherHost } from '../../etcd/client/client.ts';
import type { Procedure, ProcedureInputs } from '../../etcd/model/preconditions/procedures.ts';
import type { Inputs } from '../../etcd/model/preconditions/situation.ts';
import { findInstaller } from '../../host/boot.ts';
import { readCommand } from '../../host/read-command.ts';
import { DEFAULT_DATA_DIRECTORY } from '../../host/shell-analysis/data-directory.ts';
import { hostsWithData } from '../etcd/restore/hosts-with-data.ts';
import { readServingHistories } from './serving-histories.ts';
import type { SiteParameter } from './situation.ts';

/** The ID of each node's current boot. It is empty for a node that does not answer, or only from its installer. */
type BootIds = Readonly<Record<string, string>>;

export interface HostsToRead {
  /**
   * Checks which of the relevant nodes are reachable, by reading their boot IDs. It is called after the cluster has
   * been read, with the nodes of its members.
   */
  readonly askNodes?: (memberNodes: readonly string[], downNodes: readonly string[]) => Promise<BootIds>;
  /** For a repair: returns the nodes of the members that are down because they are in their platform's installer. */
  readonly findBooting?: (downNodes: readonly string[]) => Promise<string[]>;
  /** The hosts through which the cluster is read. The inventory may not list those of members that are stopped. */
  readonly via?: readonly string[];
}

interface FormerNodes {
  readonly former_nodes: readonly string[];
}

type GivenInputs = Omit<Inputs, 'snapshot'> & FormerNodes;

type Finder<Given> = (given: Given, probe: Probe, site: SiteParameter) => HostsToRead | Promise<HostsToRead>;

export const answeringNodes = (bootIds: BootIds): string[] => Object.keys(bootIds).filter(node => bootIds[node] !== '');

/** A restore may have no working cluster to ask, so it reads from whichever nodes answer. */
const forRestore: Finder<ProcedureInputs<'restore-cluster'> & FormerNodes> = async (given, probe, site) => {
  const named = [...new Set([...given.nodes, ...site.nodes, ...site.joining_nodes, ...given.former_nodes])];
  const others = await hostsWithData(
    probe,
    named,
    host => site.data_dirs?.[host] ?? site.data_dir ?? DEFAULT_DATA_DIRECTORY,
  );
  const listed = [...named, ...others].filter(node => probe.group('all').includes(node));
  const bootIds = await readBootIds(probe, listed);
  const answering = answeringNodes(bootIds);
  // A member is still listed after its node has lost the role.
  const askNodes = async (memberNodes: readonly string[]): Promise<BootIds> => {
    const unasked = memberNodes.filter(node => !listed.includes(node) && probe.group('all').includes(node));
    return { ...bootIds, ...(await readBootIds(probe, unasked)) };
  };
  return { askNodes, via: answering.length > 0 ? answering : given.nodes };
};

const finders = {
  'replace-failed-member'({ node, replacement }, probe) {
    // BCM is asked while the cluster is read, and about the failed node only if that answers at all.
    const ofTarget = readBootIds(probe, [replacement || node]);
    const booting = orNothing(() => otherHost(probe, node).read(readCommand(['true']))).then(answer =>
      nodesInInstaller(probe, answer ? [node] : []),
    );
    // A failure surfaces when the answer is needed.
    void Promise.allSettled([ofTarget, booting]);
    return {
      async askNodes(memberNodes, downNodes) {
        // If the named member is healthy, the refusal says what the one that is down needs.
        const meant = memberNodes.includes(node) && !downNodes.includes(node) ? downNodes : [];
        return { ...(await ofTarget), ...(await readBootIds(probe, meant)) };
      },
      findBooting: () => booting,
    };
  },
  'remove-member': (_given, probe) => ({ findBooting: downNodes => nodesInInstaller(probe, downNodes) }),
  'replace-online-member': ({ node }, probe) => ({ askNodes: () => readBootIds(probe, [node]) }),
  'restore-cluster': forRestore,
  async snapshot(_given, probe) {
    const history = (await readServingHistories(probe)).find(({ fate }) => fate !== 'given-up');
    return history ? { via: history.cluster.servingHosts } : {};
  },
  'start-cluster': ({ nodes }) => ({ via: nodes }),
  'start-member': ({ nodes }, probe, site) => ({
    ...(nodes.every(node => site.nodes.includes(node)) ? {} : { via: [...new Set([...site.nodes, ...nodes])] }),
    findBooting: downNodes => nodesInInstaller(probe, downNodes),
  }),
} satisfies { readonly [Name in Procedure]?: Finder<ProcedureInputs<Name> & FormerNodes> };

export async function findHostsToRead(
  of: Procedure,
  given: GivenInputs,
  probe: Probe,
  site: SiteParameter,
): Promise<HostsToRead> {
  const byProcedure: Partial<Record<Procedure, Finder<GivenInputs>>> = finders;
  return (await byProcedure[of]?.(given, probe, site)) ?? {};
}

export async function readBootIds(probe: Probe, nodes: readonly string[]): Promise<BootIds> {
  const read = async (node: string): Promise<string> => {
    try {
      const host = node === probe.name ? probe : probe.peer(node);
      const [installer, id] = await Promise.all([
        findInstaller(host),
        host.readFile('/proc/sys/kernel/random/boot_id'),
      ]);
      return installer ? '' : new TextDecoder().decode(id).trim();
    } catch (error) {
      if (error instanceof Failure && ['unreachable', 'timed-out', 'answer-lost'].includes(error.code)) return '';
      throw error;
    }
  };
  return Object.fromEntries(await Promise.all(nodes.map(async node => [node, await read(node)] as const)));
}

async function nodesInInstaller(probe: Probe, nodes: readonly string[]): Promise<string[]> {
  const found = await Promise.all(nodes.map(node => findInstaller(otherHost(probe, node))));
  return nodes.filter((_, at) => found[at]);
}
