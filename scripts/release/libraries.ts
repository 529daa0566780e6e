import { chmod, cp, mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Release, Target } from './release.ts';

/** Debian's packages with what Node is linked to. */
export const LIBRARY_PACKAGES = ['libc6', 'libstdc++6', 'libgcc-s1', 'libatomic1'] as const;
const LIBRARIES = /^(ld-linux-.*|lib(c|m|dl|pthread|stdc\+\+|gcc_s|atomic)\.so\.\d+)$/;

/** The folder with the unpacked packages for one kind of machine. */
export const packagesIn = ({ work }: Release, { arch }: Target): string => join(work, 'debian', arch);

/**
 * The C library for systems whose own is too old for Node, and the script that starts Node with it. libatomic has its own
 * folder, because a newer system may lack that alone, and should then keep its C library.
 */
export async function addCompat(release: Release, target: Target, tree: string): Promise<void> {
  const compat = join(tree, 'compat');
  await mkdir(join(compat, 'atomic'), { recursive: true });
  for (const [name, path] of await systemLibraries(release, target))
    await cp(path, join(compat, name.startsWith('libatomic') ? 'atomic' : '', name), { dereference: true });
  await cp(join(release.root, 'scripts/release/node.sh'), join(compat, 'node'));
  await chmod(join(compat, 'node'), 0o755);
}

/** Paths by name. Downloads Debian's packages, for machines of another kind too. */
async function systemLibraries(release: Release, target: Target): Promise<ReadonlyMap<string, string>> {
  const folder = packagesIn(release, target);
  const state = join(folder, 'apt');
  await mkdir(join(state, 'lists/partial'), { recursive: true });
  const settings = {
    'APT::Architecture': target.debian,
    'APT::Architectures': target.debian,
    'APT::Sandbox::User': 'root',
    'Dir::State::Lists': join(state, 'lists'),
    'Dir::State::Status': '/dev/null',
    'Dir::Cache': state,
  };
  const configuration = join(state, 'apt.conf');
  await writeFile(
    configuration,
    Object.entries(settings)
      .map(([key, value]) => `${key} "${value}";\n`)
      .join(''),
  );
  const apt = { cwd: folder, env: { APT_CONFIG: configuration }, reject: false };
  // One source may fail while another has the packages, so only the download decides.
  const update = await execa('apt-get', ['--quiet', 'update'], apt);
  const download = await execa('apt-get', ['--quiet', 'download', ...LIBRARY_PACKAGES], apt);
  if (download.failed) {
    const { stderr } = update.failed ? update : download;
    throw new Error(`apt cannot fetch the C library for ${target.debian} from this machine's mirrors:\n${stderr}`);
  }
  const packages = (await readdir(folder)).filter(name => name.endsWith('.deb'));
  for (const name of packages) await execa('dpkg-deb', ['--extract', join(folder, name), join(folder, 'root')]);
  const entries = await readdir(join(folder, 'root'), { recursive: true, withFileTypes: true });
  const found = entries.filter(({ name, parentPath }) => LIBRARIES.test(name) && parentPath.includes('linux-gnu'));
  return new Map(found.map(({ name, parentPath }) => [name, join(parentPath, name)]));
}
