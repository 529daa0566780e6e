import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { Failure } from '../../../core/failure.ts';
import type { InventoryHost } from '../../../core/inventory.ts';
import type { Environment } from '../child.ts';

/** The parts of a site's `topology.conf` that quorate uses. */
export interface Topology {
  /** The short name of this machine, where all routes begin. */
  readonly root: string;
  /**
   * Returns the gateways that lead to a host, which the file may list by name or by address. A host without gateways is
   * reached directly.
   */
  gatewaysTo(host: InventoryHost): readonly string[];
}

/**
 * Returns the paths at which ClusterShell looks for its topology. Later ones take precedence (ClusterShell/Defaults.py,
 * `config_paths`).
 */
function topologyFiles({ HOME = '/', XDG_CONFIG_HOME, CLUSTERSHELL_CFGDIR }: Environment): readonly string[] {
  return [
    '/etc/clustershell',
    join(HOME, '.local/etc/clustershell'),
    join(XDG_CONFIG_HOME ?? join(HOME, '.config'), 'clustershell'),
    ...(CLUSTERSHELL_CFGDIR === undefined ? [] : [CLUSTERSHELL_CFGDIR]),
  ].map(folder => join(folder, 'topology.conf'));
}

/**
 * Reads the site's `topology.conf`. Only the first level of gateways counts: nested ones
 * are reported to hang (clustershell #419, #471). Throws Failure `invalid-inventory`.
 */
export async function readTopology(environment: Environment): Promise<Topology> {
  const root = hostname().replace(/\..*/, '');
  const { file, text } = await findTopology(environment);
  const routes = await Promise.all(
    linesOf(text).map(async ([from, to]) => ({
      from: await expand(from, environment, file),
      to: await expand(to, environment, file),
    })),
  );
  const firstHops = new Set(routes.filter(({ from }) => from.includes(root)).flatMap(({ to }) => to));
  if (firstHops.size === 0) {
    throw new Failure('invalid-inventory', `${file} has no route from this machine, ${root}`, {
      note: `add one below [routes], such as ${root}: GATEWAYS`,
    });
  }
  const gatewaysOf = new Map<string, string[]>();
  for (const { from, to } of routes) {
    const gateways = from.filter(gateway => firstHops.has(gateway));
    for (const host of to) gatewaysOf.set(host, [...(gatewaysOf.get(host) ?? []), ...gateways]);
  }
  return {
    root,
    gatewaysTo: host => (isRoutable(host) && (gatewaysOf.get(host.name) ?? gatewaysOf.get(host.address))) || [],
  };
}

/**
 * True if a host can be reached through a gateway. ClusterShell would apply a custom port, key or ssh option to the
 * gateway too, read special characters in an address as a node set, and send a password to all hosts behind the
 * gateway.
 */
function isRoutable(host: InventoryHost): boolean {
  const {
    address,
    port,
    identityFile,
    become,
    becomePassword,
    sshArgs = [],
    sshCommonArgs = [],
    sshExtraArgs = [],
  } = host;
  const hasOptions = [...sshArgs, ...sshCommonArgs, ...sshExtraArgs].some(
    word => !/^(?:-C|-o|(?:-o)?Control\w+=.*)$/.test(word),
  );
  const sendsPassword = become !== undefined && becomePassword !== undefined;
  return (
    port === undefined && identityFile === undefined && !hasOptions && !sendsPassword && /^\w[\w.-]*$/.test(address)
  );
}

async function findTopology(environment: Environment): Promise<{ readonly file: string; readonly text: string }> {
  const files = topologyFiles(environment);
  for (const file of files.toReversed()) {
    const text = await readFile(file, 'utf8').catch(() => undefined);
    if (text !== undefined) return { file, text };
  }
  throw new Failure('invalid-inventory', 'ClusterShell has no topology.conf, which names the gateways', {
    note: `write ${files[0]} (man topology.conf), or leave out --via`,
  });
}

/** Parses the `GATEWAYS: HOSTS` lines in the section `[routes]`, which old files call `[Main]`. */
function linesOf(text: string): readonly (readonly [string, string])[] {
  let isInRoutes = false;
  return text.split('\n').flatMap(line => {
    const section = /^\[(.*)\]/.exec(line)?.[1];
    if (section !== undefined) isInRoutes = section === 'routes' || section === 'Main';
    const [, from, to] = /^([^#;:=[][^:=]*)[:=](.*)$/.exec(line) ?? [];
    return isInRoutes && from !== undefined && to !== undefined ? [[from.trim(), to.trim()] as const] : [];
  });
}

/** Expands a node set, including groups, with ClusterShell's `nodeset` program. */
async function expand(nodes: string, environment: Environment, file: string): Promise<readonly string[]> {
  const { stdout, stderr, exitCode, code } = await execa('nodeset', ['-e', '-S', '\n', nodes], {
    reject: false,
    extendEnv: false,
    env: { ...environment },
  });
  if (exitCode === 0) return stdout.split('\n').filter(Boolean);
  if (code === 'ENOENT') {
    throw new Failure('invalid-inventory', 'there is no ClusterShell on this machine', {
      note: 'install it (apt-get install clustershell), or leave out --via',
    });
  }
  throw new Failure('invalid-inventory', `${file}: ClusterShell cannot read ${nodes}: ${stderr.trim()}`);
}
