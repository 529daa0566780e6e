// The Node of a release: the one that builds it, or the Node project's archive of the same version.
import { existsSync } from 'node:fs';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { thisProcess } from '../../src/lab/machine.ts';
import { type Release, sha256Of, type Target } from './release.ts';

/** The file from which a release takes its Node. */
export interface NodeSource {
  readonly path: string;
  /** Set for an archive, as nodejs.org publishes it. */
  readonly url?: string;
  readonly version: string;
  readonly sha256: string;
}

const { node: version } = process.versions;
const SITE = `https://nodejs.org/dist/v${version}`;
const archiveName = ({ arch }: { readonly arch: string }): string => `node-v${version}-linux-${arch}.tar.gz`;

const useArchive = (target: { readonly arch: string }): string =>
  `\n  → download ${archiveName(target)} and SHASUMS256.txt from ${SITE}/ into a folder, and add --node FOLDER`;

/** Throws if there is no Node that can be packed for this kind of machine. */
export async function nodeSource({ nodeArchives }: Release, target: Target, own = thisProcess): Promise<NodeSource> {
  if (nodeArchives !== undefined) return await checkedArchive(nodeArchives, target);
  const { nodeBinary: path, hasSharedNode } = own;
  if (target.arch !== process.arch) throw new Error(`this Node is for ${process.arch}${useArchive(target)}`);
  if (hasSharedNode)
    throw new Error(
      `${path} needs shared libraries that other machines lack, so it is not packed${useArchive(target)}`,
    );
  return { path, version, sha256: await sha256Of(path) };
}

async function checkedArchive(folder: string, target: Target): Promise<NodeSource> {
  const name = archiveName(target);
  const missing = (file: string) => (): never => {
    throw new Error(`${join(folder, file)} can't be read\n  → download ${SITE}/${file}`);
  };
  const path = join(folder, name);
  const sha256 = await sha256Of(path).catch(missing(name));
  const sums = await readFile(join(folder, 'SHASUMS256.txt'), 'utf8').catch(missing('SHASUMS256.txt'));
  if (!sums.split(/\r?\n/).includes(`${sha256}  ${name}`))
    throw new Error(`${path} does not have the checksum in SHASUMS256.txt\n  → download both again from ${SITE}/`);
  return { path, url: `${SITE}/${name}`, version, sha256 };
}

/** Finds a Node that cannot be packed, and a missing or damaged archive, before the work begins. */
export async function checkNodeSources(release: Release, chosen: readonly Target[]): Promise<void> {
  const needed = chosen.filter(({ arch }) => release.nodeArchives !== undefined || arch === process.arch);
  for (const target of needed) await nodeSource(release, target);
}

/** Puts Node where bin/quorate looks for it, and its licence beside it. */
export async function addNode(release: Release, target: Target, tree: string, own = thisProcess): Promise<void> {
  const { path, url } = await nodeSource(release, target, own);
  const binary = url === undefined ? path : await unpack(path, join(release.work, 'node', target.arch));
  await cp(binary, join(tree, 'runtime/node'));
  await writeFile(join(tree, 'runtime/LICENSE'), await licenceOf(binary, target));
}

async function unpack(archive: string, folder: string): Promise<string> {
  await mkdir(folder, { recursive: true });
  await execa('tar', ['-xzf', archive, '-C', folder, '--strip-components=1']);
  return join(folder, 'bin/node');
}

/** The licence in the system's package of Node, which may be of another version. */
const SYSTEM_LICENCE = '/usr/share/doc/nodejs/LICENSE';

const SUBSTITUTE_NOTE = `Node.js v${version} was installed without its licence on the machine that built this release.
The text below comes from that machine's package of Node.js. It may be of another version, and list other libraries.
The licence of v${version} is at https://github.com/nodejs/node/blob/v${version}/LICENSE`;

/** Returns the licence that was installed with a Node. If there is none, returns the system's, below a note that says so. */
export async function licenceOf(
  binary: string,
  target: { readonly arch: string },
  systemLicence = SYSTEM_LICENCE,
): Promise<string> {
  const places = ['LICENSE', 'share/doc/node/LICENSE', 'share/doc/nodejs/LICENSE'].map(name =>
    join(binary, '../..', name),
  );
  const own = places.find(existsSync);
  if (own) return await readFile(own, 'utf8');
  if (!existsSync(systemLicence)) throw new Error(`Node's licence is not in ${places[0]}${useArchive(target)}`);
  console.error(
    `release: ${binary} has no licence, so ${systemLicence} is packed, with a note that it may be of another version${useArchive(target)}`,
  );
  return `${SUBSTITUTE_NOTE}\n\n${await readFile(systemLicence, 'utf8')}`;
}
