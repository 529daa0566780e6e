import type { EtcdCluster } from '../../core/cluster.ts';
import type { Diagnostic, Outcome } from '../../core/diagnostic.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import type { Connection } from '../../core/transport.ts';
import { readCommand } from '../../host/read-command.ts';
import { inventoryFromDevices } from '../../language/inventory/devices.ts';
import type { ParsedInventory } from '../../language/inventory/parsed-inventory.ts';
import { bcmClusters } from '../../platforms/bcm/cluster.ts';
import { type Device, type EffectiveRole, hostQueries, winningRole } from '../../platforms/bcm/devices.ts';
import { etcdClusterNamesQuery, etcdClusterQuery, overlayNamesQuery } from '../../platforms/bcm/etcd-role.ts';
import { activeHead, CMHA_PATHS } from '../../platforms/bcm/head-nodes.ts';
import { problemIn } from '../../platforms/bcm/output.ts';
import { cmshRead } from '../../platforms/bcm/read-cmsh.ts';
import { type RunCmsh, readSiteRoles, resultOfQuery } from '../../platforms/bcm/roles/site-roles.ts';
import { scriptText } from '../../platforms/bcm/script.ts';

export interface BcmInventoryOptions {
  /** The path of cmsh on this machine. */
  readonly cmsh: string;
  /** The name of this machine, which is a head node. */
  readonly local: string;
  /** True if the run changes BCM's configuration, which the passive head node can't do. */
  readonly forChanges: boolean;
}

export interface BcmInventory extends Outcome<ParsedInventory> {
  readonly roles?: ReadonlyMap<string, readonly EffectiveRole[]>;
  /** The output of cmsh for each script. */
  readonly outputs?: ReadonlyMap<string, string>;
  readonly clusters?: readonly EtcdCluster[] | undefined;
}

/**
 * Reads the inventory from BCM on this machine, to which `connection` leads. Diagnostics: `bcm-refused`,
 * `passive-head-node`.
 */
export async function readBcmInventory(
  connection: Connection,
  { cmsh, local, forChanges }: BcmInventoryOptions,
): Promise<BcmInventory> {
  const signal = new AbortController().signal;
  let jobs = 0;
  const outputs = new Map<string, string>();
  const run: RunCmsh = async commands => {
    jobs += 1;
    const out = await connection.execute({ ...cmshRead(cmsh, commands), id: `cmsh-${jobs}`, signal });
    if (!problemIn(out)) outputs.set(scriptText(commands), out.stdout);
    return out;
  };
  // With the overlays' names, a run can describe the site in a single further round.
  const [devices] = await Promise.all([readHosts(run), forChanges && orNothing(() => run(overlayNamesQuery.commands))]);
  if (typeof devices === 'string') return refused(`cmsh does not list the devices: ${devices}`);
  const [roles, listed, active] = await Promise.all([
    readSiteRoles(
      run,
      devices.flatMap(({ name, isUnmanaged }) => (isUnmanaged ? [] : name)),
    ),
    resultOfQuery(run, etcdClusterNamesQuery),
    findActiveHead(devices, local, connection, signal),
  ]);
  if (typeof roles === 'string') return refused(`cmsh does not list the roles: ${roles}`);
  // BCM's list includes clusters without members, as during a restore. If it is unavailable, the names come from the
  // roles.
  const known = typeof listed === 'string' ? [] : listed;
  const members = await clusterOfEachNode(roles, known, run);
  if (typeof members === 'string') return refused(`cmsh does not list the etcd clusters: ${members}`);
  const names = [...new Set([...known, ...members.values()])];
  const clusters = bcmClusters(names);
  const written = inventoryFromDevices(
    devices,
    { members, clusters },
    {
      origin: `cmsh on ${local}`,
      local,
      activeHead: active,
    },
  );
  const passive = active !== undefined && !isSameHost(active, local);
  const diagnostics = passive ? [passiveHere(local, active, forChanges)] : [];
  return { value: written, diagnostics, roles, outputs, clusters: clusters.length > 0 ? clusters : undefined };
}

const refused = (message: string): Outcome<ParsedInventory> => ({
  diagnostics: [
    {
      code: 'bcm-refused',
      severity: 'error',
      message,
      hint: 'check CMDaemon: systemctl status cmd; cmsh -c "device; list". Or name an inventory with -i FILE',
    },
  ],
});

function passiveHere(local: string, active: string, forChanges: boolean): Diagnostic {
  return {
    code: 'passive-head-node',
    severity: forChanges ? 'error' : 'warning',
    message: `${local} is the passive head node; BCM accepts changes only on the active one, ${active}`,
    hint: `run quorate on the active head node: ssh ${active}; only if ${active} is down, make this one active first: cmha makeactive`,
  };
}

const short = (name: string): string => name.replace(/\..*/s, '');
const isSameHost = (one: string, other: string): boolean => short(one) === short(other);

/**
 * Returns the active head node, or undefined if there is only one. If BCM does not report which is active, this machine
 * counts as active.
 */
async function findActiveHead(
  devices: readonly Device[],
  local: string,
  connection: Connection,
  signal: AbortSignal,
): Promise<string | undefined> {
  const heads = devices.filter(({ kind }) => kind === 'head').map(({ name }) => name);
  const own = heads.find(name => isSameHost(name, local));
  if (heads.length < 2 || own === undefined) return undefined;
  for (const [i, cmha] of CMHA_PATHS.entries()) {
    const command = readCommand([cmha, 'status'], { timeoutMs: LIMITS.cmsh.ms });
    const out = await connection.execute({ ...command, id: `head-nodes-${i}`, signal });
    const active = activeHead(out.stdout, own, heads);
    if (active !== undefined) return active;
  }
  return own;
}

/** Maps each node with the role Etcd::Host to the name of its etcd cluster. Returns an error message on failure. */
async function clusterOfEachNode(
  roles: ReadonlyMap<string, readonly EffectiveRole[]>,
  [only, ...others]: readonly string[],
  run: RunCmsh,
): Promise<ReadonlyMap<string, string> | string> {
  const winning = [...roles].flatMap(([node, all]) => {
    const role = winningRole(all, 'Etcd::Host');
    return role ? [{ node, source: `${role.from} ${role.source}`, from: role.from, name: role.source }] : [];
  });
  const sources = [...new Map(winning.map(one => [one.source, one])).values()];
  if (only !== undefined && others.length === 0) return new Map(winning.map(({ node }) => [node, only]));
  const names = new Map<string, string>();
  const asked = sources.map(async one => {
    const answer = await resultOfQuery(run, etcdClusterQuery(one));
    if (typeof answer === 'string') return answer;
    names.set(one.source, answer.etcdCluster);
    return undefined;
  });
  const why = (await Promise.all(asked)).find(answer => answer !== undefined);
  if (why !== undefined) return why;
  return new Map(winning.map(({ node, source }) => [node, names.get(source) ?? '']));
}

/** Tries the queries for the hosts in order, and returns the first answer that can be parsed, or else the last error. */
async function readHosts(run: RunCmsh): Promise<readonly Device[] | string> {
  let why = '';
  for (const question of hostQueries) {
    const answer = await resultOfQuery(run, question);
    if (typeof answer !== 'string') return answer;
    why = answer;
  }
  return why;
}
