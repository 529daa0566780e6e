import { copyFile, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { digest } from '../../core/digest.ts';
import { type Machine, mustRun } from '../machine.ts';
import { LabProblem } from '../problem.ts';
import { makeOnce } from './cache.ts';
import { etcdHome } from './files.ts';
import { aptSources, debianSuite, type Image } from './image.ts';
import { containedArgv, extractArgv, reachOptions } from './recipe.ts';

/** The versions of etcd that a lab can have, and the suite of Debian that provides each if the image has another. */
const suites = { '3.4': 'bookworm', '3.5': 'trixie', '3.5-newest': 'sid' } as const;

/** A version from `suites`, or a folder with etcd's programs. */
export type EtcdChoice = keyof typeof suites | { readonly folder: string };

const PROGRAMS = ['etcd', 'etcdctl', 'etcdutl'];

const NAME_A_FOLDER =
  'unpack a release from https://github.com/etcd-io/etcd/releases, and name its folder in place of the version; ' +
  "for quorate's own tests, set QUORATE_ETCD to that folder";

/** The etcd binaries to bind-mount into the hosts. */
interface EtcdPrograms {
  readonly directory: string;
  readonly version: string;
}

/**
 * Returns the image combined with another version of etcd. Its programs are fetched if needed, and cached like the
 * image.
 */
export async function withEtcd(machine: Machine, lab: string, image: Image, choice: EtcdChoice): Promise<Image> {
  if (typeof choice !== 'string') return imageWith(image, await copyPrograms(machine, lab, choice.folder));
  if (image.etcdVersion.startsWith(`${choice}.`)) return image;
  const suite = suites[choice];
  const directory = join(machine.cacheDir, `etcd-${suite}`);
  await makeOnce(machine, directory, async partial => {
    const stanzas = await debianSources(suite, `etcd ${choice}`, NAME_A_FOLDER);
    machine.say(`fetching etcd ${choice} from Debian ${suite} (once, about 10 s)`);
    await extract(machine, lab, suite, stanzas, partial);
  });
  const { version }: { version: string } = JSON.parse(await readFile(join(directory, 'etcd.json'), 'utf8'));
  return imageWith(image, { directory, version });
}

const imageWith = ({ root }: Image, { version, directory }: EtcdPrograms): Image => ({
  root,
  etcdVersion: version,
  etcdPrograms: directory,
});

/** Returns the directory of this machine whose bin/ has the etcd that the hosts of an image run. */
export const etcdDirectoryOf = ({ root, etcdVersion, etcdPrograms }: Image): string =>
  etcdPrograms ?? join(root, etcdHome, etcdVersion);

/** Lists etcd's programs in a folder. etcdutl exists only from 3.5 on. */
const programsIn = async (folder: string): Promise<readonly string[]> =>
  (await readdir(folder).catch(() => [])).filter(name => PROGRAMS.includes(name));

/** Copies etcd's programs from a folder, so that the lab does not depend on that folder. */
async function copyPrograms(machine: Machine, lab: string, folder: string): Promise<EtcdPrograms> {
  const names = await programsIn(folder);
  const missing = ['etcd', 'etcdctl'].filter(name => !names.includes(name));
  if (missing.length > 0)
    throw new LabProblem(
      'missing',
      `${folder} has no ${missing.join(' or ')}: name 3.4, 3.5, or a folder with etcd's programs`,
    );
  const version = await versionIn(machine, lab, folder);
  const sum = digest('sha256', await readFile(join(folder, 'etcd'))).toString('hex');
  const directory = join(machine.cacheDir, `etcd-${version}-${sum.slice(0, 12)}`);
  await makeOnce(machine, directory, partial => keepPrograms(folder, version, partial));
  return { directory, version };
}

async function keepPrograms(folder: string, version: string, directory: string): Promise<void> {
  await mkdir(join(directory, 'bin'));
  for (const name of await programsIn(folder)) await copyFile(join(folder, name), join(directory, 'bin', name));
  await writeFile(join(directory, 'etcd.json'), `${JSON.stringify({ version })}\n`);
}

async function versionIn(machine: Machine, lab: string, folder: string): Promise<string> {
  const said = await mustRun(machine, [join(folder, 'etcd'), '--version'], { lab });
  const version = /etcd Version: (\d[\w.+-]*)/.exec(said)?.[1];
  if (version === undefined) throw new LabProblem('failed', `${join(folder, 'etcd')} does not say its version`);
  return version;
}

async function extract(
  machine: Machine,
  lab: string,
  suite: string,
  stanzas: string,
  directory: string,
): Promise<void> {
  const sources = join(directory, 'suite.sources');
  await writeFile(sources, stanzas);
  const dump = await mustRun(machine, ['apt-config', 'dump', '--format', '%F "%v";%n', 'Acquire'], { lab });
  const root = join(directory, 'root');
  const argv = containedArgv(extractArgv({ suite, target: root, sources, aptOptions: reachOptions(dump) }));
  await mustRun(machine, argv, { lab, cancellable: true });
  const bin = join(root, 'usr/bin');
  await keepPrograms(bin, await versionIn(machine, lab, bin), directory);
  await rm(root, { recursive: true, force: true });
}

/** Returns apt sources for a suite of Debian. If this machine has no mirror of Debian, the error names `wanted`. */
export async function debianSources(suite: string, wanted: string, hint: string): Promise<string> {
  const stanzas = sourcesMovedTo(await aptSources(), await debianSuite(), suite);
  if (stanzas !== '' && !isUbuntu(await readFile('/etc/os-release', 'utf8'))) return stanzas;
  throw new LabProblem(
    'missing',
    `${wanted} comes from Debian ${suite}, and this machine's apt has no mirror of Debian`,
    hint,
  );
}

/** True for Ubuntu and the systems that are made from it, whose mirrors have none of Debian's suites. */
export const isUbuntu = (osRelease: string): boolean => /^ID(_LIKE)?=.*\bubuntu\b/m.test(osRelease);

/**
 * Rewrites the machine's apt sources for another Debian suite, with the same mirrors and keys, in apt's stanza format.
 * Update and security sources are left out. Returns '' if there are no matching sources.
 */
export function sourcesMovedTo(files: readonly { path: string; text: string }[], own: string, other: string): string {
  const stanzas = files.flatMap(({ path, text }) => (path.endsWith('.sources') ? inStanzas(text) : inLines(text)));
  const names = (field: string): boolean => field.split(/\s+/).includes(own);
  return stanzas
    .filter(stanza => names(fieldOf(stanza, 'Suites')) && /\bdeb\b/.test(fieldOf(stanza, 'Types')))
    .map(stanza => `${stanza.replace(/^Suites:.*$/im, `Suites: ${other}`).replace(/^Types:.*$/im, 'Types: deb')}\n`)
    .join('\n');
}

function inStanzas(text: string): string[] {
  const uncommented = text.replace(/^#.*\n?/gm, '');
  return uncommented.split(/\n\s*\n/).map(stanza => stanza.trim());
}

/** Converts apt's one-line format, `deb [signed-by=…] URI suite component …`, to stanzas. */
function inLines(text: string): string[] {
  return text.split('\n').flatMap(line => {
    const parts = /^deb\s+(?:\[([^\]]*)\]\s+)?(\S+)\s+(\S+)\s+(.+)$/.exec(line.trim());
    if (parts === null) return [];
    const [, options = '', uri, suite, components] = parts;
    const key = /signed-by=(\S+)/i.exec(options)?.[1];
    const lines = ['Types: deb', `URIs: ${uri}`, `Suites: ${suite}`, `Components: ${components}`];
    return [[...lines, ...(key === undefined ? [] : [`Signed-By: ${key}`])].join('\n')];
  });
}

function fieldOf(stanza: string, name: string): string {
  return new RegExp(`^${name}:\\s*(.*)$`, 'im').exec(stanza)?.[1]?.trim() ?? '';
}
