// Checks, without changing anything, that a control plane is gone and that a node can take its place.

import { posix } from 'node:path';
import { runAgain, seeStatus } from '../../../core/commands/choice.ts';
import { digest } from '../../../core/digest.ts';
import { Failure, Unreachable } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import type { CopiedFiles } from '../../../etcd/client/offsite/open.ts';
import type { Member } from '../../../etcd/model/cluster.ts';
import { readCommand } from '../../../host/read-command.ts';
import { readText } from '../../../host/read-file.ts';
import { renamingOf } from '../../systemd/renaming.ts';
import { readNode } from '../describe.ts';
import { checkNodeIsEmpty, checkVersion, refusal } from '../join/prerequisites.ts';
import { readPod } from '../read-pod.ts';
import { configurationFor, filesFor, type NewNode, versionOf } from './new-node.ts';
import { type OldNode, readOldNode } from './old-node.ts';
import { checkNothingServes } from './still-serving.ts';

/** While this file exists, what is on the node comes from the rebuild whose digest it contains. */
export const MARKER = '/etc/kubernetes/quorate-rebuild';

export interface Rebuild {
  readonly old: OldNode;
  readonly node: NewNode;
  readonly files: CopiedFiles;
  readonly configuration: string;
  /** It covers the snapshot, the files and the configuration. */
  readonly digest: string;
  /** True if an interrupted run has begun the same rebuild. */
  readonly isBegun: boolean;
}

interface Copy {
  readonly name: string;
  readonly sha256: string;
  /** The members that its snapshot lists. */
  readonly members: readonly Member[];
  readonly files?: CopiedFiles | undefined;
}

/** Throws Failure `task-failed` for the first prerequisite that is not met. `lost` are hosts that are known to be off. */
export async function planRebuild(host: Probe, copy: Copy, lost: readonly string[]): Promise<Rebuild> {
  const old = readOldNode(copy.name, copy.files ?? new Map());
  await checkOthersAreGone(host, old, lost);
  await checkVersion(host, versionOf(old));
  const node = await identify(host, old);
  const files = filesFor(old, node);
  const configuration = configurationFor(old, node);
  const contents = [...files].map(([path, { bytes, mode }]) => [path, mode, bytes.toString('base64')]);
  const digestWith = (text: string): string =>
    digest('sha256', JSON.stringify([copy.sha256, text, contents])).toString('hex');
  const sum = digestWith(configuration);
  // Up to 0.7, the configuration lacked the further names in the certificates of etcd.
  const ofEarlierRelease = digestWith(configurationFor({ ...old, etcdNames: { server: [], peer: [] } }, node));
  const isBegun = [sum, ofEarlierRelease].includes((await readText(host, MARKER))?.trim() ?? '');
  if (!isBegun) {
    await checkNodeIsEmpty(host, { dataDir: old.etcd.dataDir });
    await checkNothingIsReplaced(host, files);
    await checkLinksAreFree(host, old);
  }
  await checkNothingServes(host, old, { members: copy.members, isBegun });
  return { old, node, files, configuration, digest: sum, isBegun };
}

/** A second control plane with the same authority would serve the same clients from other data. */
async function checkOthersAreGone(host: Probe, { etcd }: OldNode, lost: readonly string[]): Promise<void> {
  const others = host.group(host.cluster.group).filter(name => name !== host.name);
  const states = await Promise.all(others.map(name => stateOf(otherHost(host, name), etcd.dataDir)));
  const survivors = others.filter((_, i) => states[i] === 'has etcd');
  if (survivors.length > 0)
    throw refusal(
      `the control plane is not gone: etcd or its data are still on ${survivors.join(', ')}, and may be newer than the copy`,
      'recover from there instead',
      seeStatus(),
    );
  const silent = others.filter((_, i) => states[i] === 'silent');
  if (silent.every(name => lost.includes(name))) return;
  const againWith = `-e lost=${[...new Set([...lost, ...silent])].join()}`;
  throw new Failure(
    'task-failed',
    `no answer from ${silent.join(', ')}. If they are only cut off, they may still serve clients`,
    {
      choices: [{ ...runAgain(againWith), purpose: 'If they are off, or their data are lost, confirm it' }],
    },
  );
}

async function stateOf(host: Probe, dataDir: string): Promise<'has etcd' | 'empty' | 'silent'> {
  try {
    const { manifest, running } = await readPod(host);
    const hasData = (await host.read(readCommand(['test', '-e', posix.join(dataDir, 'member')]))).code === 0;
    return manifest || running || hasData ? 'has etcd' : 'empty';
  } catch (error) {
    if (error instanceof Unreachable) return 'silent';
    throw error;
  }
}

async function identify(host: Probe, { etcd, address: oldAddress }: OldNode): Promise<NewNode> {
  const { identity } = await readNode(host);
  const former = { ...identity, node: etcd.name, hostname: etcd.name, reachedAt: oldAddress };
  const address = renamingOf(etcd, former, identity).get(oldAddress) ?? '';
  if (identity.addresses.includes(address))
    return { name: identity.wanted.name ?? identity.hostname.toLowerCase(), address };
  throw refusal(
    `it is not known which address of ${host.name} takes the place of ${oldAddress}`,
    `set etcd_address for it in the inventory, to one of ${identity.addresses.join(', ')}`,
  );
}

async function checkLinksAreFree(host: Probe, { links, certificatesDir }: OldNode): Promise<void> {
  for (const link of links)
    if ((await host.read(readCommand(['ls', '-A', '--', `${link}/`]))).stdout !== '')
      throw refusal(`${link} on ${host.name} has files, and must become a link to ${certificatesDir}`, 'move it away');
}

async function checkNothingIsReplaced(host: Probe, files: CopiedFiles): Promise<void> {
  for (const [path, { bytes }] of files) {
    const present = await host.readFile(path);
    if (present && !bytes.equals(present))
      throw refusal(`${host.name} has another ${path} than the copy`, 'no file is ever replaced: move it away');
  }
}
