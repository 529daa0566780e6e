import { isIPv4 } from 'node:net';
import { LabProblem } from './problem.ts';

/** A host of the practice cluster, named and numbered as in BCM's default network 10.141.0.0/16. */
export interface HostName {
  readonly name: string;
  readonly ip: string;
}

export const prefixLength = 16;
export const mostNodes = 7;
export const headNode: HostName = { name: 'headnode', ip: '10.141.255.254' };
/** The second head node, which starts as the passive one. */
export const secondHeadNode: HostName = { name: 'headnode2', ip: '10.141.255.253' };
export const isHeadNode = ({ name }: { readonly name: string }): boolean =>
  name === headNode.name || name === secondHeadNode.name;

/** Returns the names and addresses of `count` nodes, starting with node001 at 10.141.0.1. */
export function nodeNames(count: number): HostName[] {
  return Array.from({ length: count }, (_, index) => ({
    name: `node${String(index + 1).padStart(3, '0')}`,
    ip: `10.141.0.${index + 1}`,
  }));
}

/**
 * Parses `--nodes`: a number, or comma-separated names, each with an optional address:
 * `etcd-a=10.141.7.20,gpu-rack2-17`.
 */
export function readNodes(text: string): HostName[] {
  if (/^\d+$/.test(text)) return checkedNodes(nodeNames(Number(text)));
  const nodes = text.split(',').map((word, index): HostName => {
    const [name = '', ip = nodeNames(index + 1)[index]?.ip ?? ''] = word.split('=');
    return { name, ip };
  });
  for (const { name, ip } of nodes) {
    if (!/^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$/i.test(name))
      throw new LabProblem('usage', `"${name}" cannot be the name of a node: 1 to 40 letters, digits and "-"`);
    if (!isIPv4(ip) || !ip.startsWith('10.141.'))
      throw new LabProblem('usage', `"${ip}" cannot be the address of ${name}: it must lie in 10.141.0.0/16`);
  }
  return checkedNodes(nodes);
}

function checkedNodes(nodes: HostName[]): HostName[] {
  if (nodes.length < 1 || nodes.length > mostNodes)
    throw new LabProblem('usage', `${nodes.length} nodes: 1 to ${mostNodes} can be had`);
  const all = [headNode, secondHeadNode, ...nodes].flatMap(({ name, ip }) => [name, ip]);
  const twice = all.find((word, index) => all.indexOf(word) !== index);
  if (twice !== undefined) throw new LabProblem('usage', `two hosts cannot both be ${twice}`);
  return nodes;
}

/** Checks the name of a lab: it becomes part of directories, network namespaces and control groups. */
export function checkLabName(name: string): string {
  if (/^[a-z0-9-]{1,20}$/.test(name)) return name;
  throw new LabProblem('usage', `"${name}" cannot be the name of a practice cluster: 1 to 20 of a-z, 0-9 and "-"`);
}

/** Checks the name of a checkpoint: it becomes a directory. */
export function checkCheckpointName(name: string): string {
  if (/^[A-Za-z0-9][A-Za-z0-9_.-]{0,40}$/.test(name)) return name;
  throw new LabProblem('usage', `"${name}" cannot be the name of a checkpoint: letters, digits and "_.-"`);
}

/**
 * Dots separate lab and host because neither name can contain one, so the labs `a` and `a-node001` cannot be confused.
 */
export const namespacePrefix = (lab: string): string => `quorate.${lab}.`;
export const hostNamespace = (lab: string, host: string): string => `${namespacePrefix(lab)}${host}`;
export const bridgeNamespace = (lab: string): string => `${namespacePrefix(lab)}bridge`;
/** Returns a host's machine name. It includes the lab's name, because systemd-nspawn stores files by machine name. */
export const machineName = (lab: string, host: string): string => `quorate.${lab}.${host}`;
