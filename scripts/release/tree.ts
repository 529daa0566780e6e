import { cp, mkdir, readdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { execa } from 'execa';
import { licences } from './licences.ts';
import { checksumList, type Release, SUMS, setTimes, type Target } from './release.ts';

/** What packages install. */
const SHIPPED = ['ansible-bridge', 'bin', 'dist', 'playbooks', 'schemas', 'docs'];
const SHIPPED_FILES = ['README.md', 'CHANGELOG.md', 'SECURITY.md', 'LICENSE', 'package.json'];

/** Puts together the program, without its Node, for one kind of machine. Returns the folder. */
export async function makeTree(release: Release, target: Target): Promise<string> {
  const { root, work } = release;
  const tree = join(work, target.arch, 'quorate');
  await mkdir(tree, { recursive: true });
  for (const name of [...SHIPPED, ...SHIPPED_FILES])
    await cp(join(root, name), join(tree, name), { recursive: true, filter: path => !/\/dist\/compiled$/.test(path) });
  await addShellFiles(release, tree);
  await writeFile(join(tree, 'THIRD-PARTY-LICENSES'), await licences(release));
  return tree;
}

/** Gives a complete tree its modes, its times, and the checksums for `quorate self-check`. */
export async function sealTree(release: Release, tree: string): Promise<void> {
  await execa('chmod', ['-R', 'u=rwX,go=rX', tree]);
  const files = (await readdir(tree, { recursive: true, withFileTypes: true }))
    .filter(entry => entry.isFile())
    .map(entry => relative(tree, join(entry.parentPath, entry.name)))
    .toSorted();
  await writeFile(join(tree, SUMS), await checksumList(tree, files), { mode: 0o644 });
  await setTimes(release, tree);
}

/** The manual page, and what shells complete with TAB, where the folders of a system have them. */
async function addShellFiles({ root }: Release, tree: string): Promise<void> {
  const files = {
    'man/man1/quorate.1': ['man'],
    'bash-completion/completions/quorate': ['completion', 'bash'],
    'zsh/site-functions/_quorate': ['completion', 'zsh'],
    'fish/vendor_completions.d/quorate.fish': ['completion', 'fish'],
  };
  for (const [path, words] of Object.entries(files)) {
    const { stdout } = await execa(join(root, 'bin/quorate'), words);
    await mkdir(dirname(join(tree, 'share', path)), { recursive: true });
    await writeFile(join(tree, 'share', path), `${stdout}\n`);
  }
}

/**
 * A root for a package: the tree in `usr/lib/quorate`, and links to the program, its manual page and its completions. Returns the folder.
 */
export async function makePackageRoot(release: Release, target: Target, tree: string, kind: string): Promise<string> {
  const folder = join(release.work, target.arch, kind);
  await mkdir(join(folder, 'usr/lib'), { recursive: true });
  await execa('cp', ['-al', tree, join(folder, 'usr/lib/quorate')]);
  const links = (await readdir(join(tree, 'share'), { recursive: true, withFileTypes: true }))
    .filter(entry => entry.isFile())
    .map(entry => join('share', relative(join(tree, 'share'), join(entry.parentPath, entry.name))));
  for (const path of ['bin/quorate', ...links]) {
    const link = join(folder, 'usr', path);
    await mkdir(dirname(link), { recursive: true });
    await symlink(relative(dirname(link), join(folder, 'usr/lib/quorate', path)), link);
  }
  return folder;
}
