// Runs cmsh on a host. Throws `Unreadable` for output that cannot be parsed, which callers report as an unknown state.

import { Failure } from '../../core/failure.ts';
import type { Host, Probe } from '../../core/host.ts';
import { INPUT_FILE } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { readCommand } from '../../host/read-command.ts';
import { lastingRead, sharedOutput } from '../../host/shared-reads.ts';
import { patiently } from '../../host/timeouts.ts';
import { CMSH_PATH } from './cluster.ts';
import { nodesWithApiServer } from './control-plane.ts';
import {
  type Device,
  deviceQuestions,
  type EffectiveRole,
  interfacesQuestion,
  type NodeInterface,
  type Provisioning,
  type Question,
  statusQuestion,
} from './devices.ts';
import {
  type EtcdRole,
  etcdRolePath,
  etcdRoleProperties,
  overlayNamesQuestion,
  type RoleSource,
  readEtcdRole,
} from './etcd-role.ts';
import { type CmshOutput, cleanLines, problemIn } from './output.ts';
import { cmshRead } from './read-cmsh.ts';
import {
  devicePath,
  type ObjectPath,
  parseTogether,
  parseWithRest,
  readOne,
  readTogether,
  type Values,
} from './reading.ts';
import { type RolesByDevice, readSiteRoles } from './roles/site-roles.ts';
import { invocation, scriptText } from './script.ts';
import { readInherited, readYesNo } from './values.ts';

/** cmsh did not run, or its output could not be parsed. */
export class Unreadable extends Error {}

/**
 * Runs read-only commands. Returns undefined if the object does not exist; throws `Unreadable` for any other problem.
 */
export async function ask(probe: Probe, cmsh: string, commands: readonly string[]): Promise<string | undefined> {
  const out = await outputOf(probe, cmsh, commands);
  const problem = problemIn(out);
  if (problem === undefined) return out.stdout;
  if (problem.kind === 'missing') return undefined;
  throw new Unreadable(complaint(probe.name, problem));
}

async function outputOf(probe: Probe, cmsh: string, commands: readonly string[]): Promise<CmshOutput> {
  const command = cmshRead(await pathOf(probe, cmsh), commands);
  return await patiently(command, attempt => sharedOutput(probe, 'setup', attempt));
}

/** Runs commands that change something. If it throws Failure `bcm-refused`, nothing was committed. */
export async function change(host: Host, cmsh: string, commands: readonly string[]): Promise<void> {
  const path = await pathOf(host, cmsh);
  const out = await host.run(invocation(INPUT_FILE, path), {
    input: scriptText(commands),
    timeoutMs: LIMITS.commit.ms,
  });
  const problem = problemIn(out);
  if (problem === undefined) return;
  throw new Failure('bcm-refused', complaint(host.name, problem), {
    hint: 'nothing was committed; check the object in cmsh, then run the playbook again',
    result: { commands: [...commands] },
  });
}

function complaint(host: string, problem: ReturnType<typeof problemIn> & object): string {
  switch (problem.kind) {
    case 'no-cmsh':
      return `cmsh is not installed on ${host}; run this task on the active head node`;
    case 'not-connected':
      return `cmsh on ${host} cannot reach CMDaemon: ${problem.message}`;
    default:
      return `cmsh on ${host}: ${problem.message}`;
  }
}

/**
 * Resolves the bare name `cmsh` to the path at which BCM installs it, if it exists there. Any other value is returned
 * unchanged.
 */
export function pathOf(probe: Probe, cmsh: string): Promise<string> {
  if (cmsh !== 'cmsh') return Promise.resolve(cmsh);
  return lastingRead(probe, 'layout', 'path of cmsh', async () => {
    const installed: CmshOutput = await probe.read(readCommand(['test', '-x', CMSH_PATH]));
    return installed.code === 0 ? CMSH_PATH : cmsh;
  });
}

/** Waits for `read` and for the speculative read `ahead`, which runs concurrently. Only errors of `read` are thrown. */
export async function alongside<T>(ahead: Promise<unknown> | undefined, read: Promise<T>): Promise<T> {
  await Promise.allSettled([ahead, read]);
  return await read;
}

/** True if BCM has installed cmsh on the host. */
export const hasCmsh = async (probe: Probe): Promise<boolean> => (await pathOf(probe, 'cmsh')) === CMSH_PATH;

/** Reads the given properties of a cmsh object. Returns undefined if the object does not exist. */
export async function readObject(
  probe: Probe,
  cmsh: string,
  path: ObjectPath,
  properties: readonly string[],
): Promise<Values | undefined> {
  const together = await ask(probe, cmsh, readTogether(path, properties));
  if (together === undefined) return undefined;
  const values = parseTogether(path, properties, together);
  if (values !== undefined) return values;
  const singly = new Map<string, readonly string[]>();
  for (const property of properties) {
    const answer = await ask(probe, cmsh, readOne(path, property));
    if (answer === undefined) return undefined;
    singly.set(property, cleanLines(answer));
  }
  return singly;
}

/** Reads the settings of the role Etcd::Host. Undefined if the source does not exist or does not have the role. */
export async function readEtcdRoleOf(probe: Probe, cmsh: string, source: RoleSource): Promise<EtcdRole | undefined> {
  const values = await readObject(probe, cmsh, etcdRolePath(source), etcdRoleProperties);
  const role = values && readEtcdRole(values);
  if (values && !role) {
    const shown = JSON.stringify(Object.fromEntries(values));
    throw new Unreadable(
      `cannot parse what cmsh on ${probe.name} prints for Etcd::Host in ${source.from} ${source.name}: ${shown}`,
    );
  }
  return role;
}

export function readOverlayNames(probe: Probe, cmsh: string): Promise<readonly string[]> {
  return askFirstSupported(probe, cmsh, [overlayNamesQuestion], 'the list of overlays');
}

/** Reads the install modes and the status of a node. Undefined if BCM does not know the node. */
export async function readProvisioning(probe: Probe, cmsh: string, node: string): Promise<Provisioning | undefined> {
  const question = statusQuestion(node);
  const path = devicePath(node);
  const properties = ['installmode', 'nextinstallmode', 'datanode'];
  const stdout = await ask(probe, cmsh, [...readTogether(path, properties), 'status']);
  if (stdout === undefined) return undefined;
  const together = parseWithRest(path, properties, stdout);
  const values = together?.values ?? (await readObject(probe, cmsh, path, properties));
  if (values === undefined) return undefined;
  const dataNode = readYesNo(values.get('datanode') ?? []);
  if (dataNode === undefined) {
    const shown = JSON.stringify(Object.fromEntries(values));
    throw new Unreadable(`cannot parse what cmsh on ${probe.name} prints for ${node}: ${shown}`);
  }
  const status = question.parse(together?.rest ?? (await ask(probe, cmsh, question.commands)) ?? '') ?? '';
  const { own: installMode, inherited: inheritedInstallMode } = readInherited(values.get('installmode') ?? []);
  const nextInstallMode = readInherited(values.get('nextinstallmode') ?? []).own;
  return { status, installMode, inheritedInstallMode, nextInstallMode, dataNode };
}

/** Reads all head nodes and nodes that BCM knows. */
export function readDevices(probe: Probe, cmsh: string): Promise<readonly Device[]> {
  return askFirstSupported(probe, cmsh, deviceQuestions, 'the list of devices');
}

/** Reads the nodes on which BCM runs a Kubernetes API server. Empty if cmsh does not report them. */
export function readNodesWithApiServer(
  probe: Probe,
  cmsh: string,
  roles: ReadonlyMap<string, readonly EffectiveRole[]>,
): Promise<readonly string[]> {
  return nodesWithApiServer(roles, async ({ commands, parse }) => {
    try {
      return parse((await ask(probe, cmsh, commands)) ?? '');
    } catch (error) {
      if (error instanceof Unreadable) return undefined;
      throw error;
    }
  });
}

/** Reads the interfaces of `nodes`. Empty if cmsh does not report them. */
export async function readInterfaces(
  probe: Probe,
  cmsh: string,
  nodes: readonly string[],
): Promise<ReadonlyMap<string, readonly NodeInterface[]>> {
  if (nodes.length === 0) return new Map();
  try {
    return await askFirstSupported(probe, cmsh, [interfacesQuestion(nodes)], 'the interfaces');
  } catch (error) {
    if (error instanceof Unreadable) return new Map();
    throw error;
  }
}

/** Reads the roles in effect on `nodes`, as far as `readSiteRoles` does. */
export async function readEffectiveRoles(probe: Probe, cmsh: string, nodes: readonly string[]): Promise<RolesByDevice> {
  const roles = await readSiteRoles(commands => outputOf(probe, cmsh, commands), nodes);
  if (typeof roles !== 'string') return roles;
  throw new Unreadable(`cannot read the roles in effect from cmsh on ${probe.name}: ${roles}`);
}

async function askFirstSupported<T>(
  probe: Probe,
  cmsh: string,
  questions: readonly Question<T>[],
  what: string,
): Promise<T> {
  let why = '';
  for (const { commands, parse } of questions) {
    try {
      const found = parse((await ask(probe, cmsh, commands)) ?? '');
      if (found !== undefined) return found;
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error;
      why = `: ${error.message}`;
    }
  }
  throw new Unreadable(`cannot read ${what} from cmsh on ${probe.name}${why}`);
}
