// `npm run release -- [FOLDER [ARCH…]] [--node FOLDER]`: everything that is published of a version, in a folder (default: release).
// The same commit and Node give the same bytes. CONTRIBUTING.md describes it.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Argument, Command } from '@commander-js/extra-typings';
import { makeDeb } from './release/deb.ts';
import { makeInstaller } from './release/installer.ts';
import { addCompat } from './release/libraries.ts';
import { addNode, checkNodeSources } from './release/node.ts';
import { makeNpmPackage } from './release/npm.ts';
import { checkFolder, publish } from './release/publish.ts';
import { type Release, sourceEpoch, type Target, targets } from './release/release.ts';
import { makeRpm } from './release/rpm.ts';
import { billOfMaterials } from './release/sbom.ts';
import { forEachTarget, step } from './release/step.ts';
import { makeTree, sealTree } from './release/tree.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

/** npm changes to the top of the checkout before it runs a script. */
const asTyped = (path: string): string => resolve(process.env.INIT_CWD ?? '.', path);

/** Puts the program together with Node and its libraries for one kind of machine. Returns the folder. */
async function completeTree(release: Release, target: Target): Promise<string> {
  const tree = await makeTree(release, target);
  await step(`${target.arch}: Node`, [], () => addNode(release, target, tree));
  await step(`${target.arch}: the C library for systems with a glibc before 2.28`, ['apt-get', 'dpkg-deb'], () =>
    addCompat(release, target, tree),
  );
  return tree;
}

async function makeFiles(release: Release, trees: ReadonlyMap<Target, string>): Promise<void> {
  await step('the npm package', [], () => makeNpmPackage(release));
  for (const [target, tree] of trees) {
    const { arch } = target;
    await sealTree(release, tree);
    await step(`${arch}: the .run file`, [], () => makeInstaller(release, target, tree));
    await step(`${arch}: the Debian package`, ['dpkg-deb'], () => makeDeb(release, target, tree));
    await step(`${arch}: the RPM package`, ['rpmbuild'], () => makeRpm(release, target, tree));
  }
  await step('the bill of materials', [], async () =>
    writeFile(
      join(release.out, `quorate-${release.version}.cdx.json`),
      await billOfMaterials(release, [...trees.keys()]),
    ),
  );
}

const command = new Command('npm run release --')
  .argument('[folder]', 'where the files go (default: release in the checkout)', asTyped)
  .addArgument(new Argument('[arch...]', 'only for these kinds of machine').choices(targets.map(({ arch }) => arch)))
  .option('--node <folder>', "pack the Node project's archives in this folder, with their SHASUMS256.txt", asTyped)
  .parse();
const [folder = join(root, 'release'), wanted] = command.processedArgs;
const chosen = targets.filter(({ arch }) => wanted.length === 0 || wanted.includes(arch));
const work = await mkdtemp(join(tmpdir(), 'quorate-release-'));
try {
  const release: Release = {
    root,
    work,
    out: join(work, 'out'),
    version: JSON.parse(await readFile(join(root, 'package.json'), 'utf8')).version,
    epoch: process.env.SOURCE_DATE_EPOCH ?? (await sourceEpoch(root)),
    nodeArchives: command.opts().node,
  };
  await checkNodeSources(release, chosen);
  await checkFolder(folder);
  await mkdir(release.out);
  const trees = await forEachTarget(chosen, [process.arch, ...wanted], target => completeTree(release, target));
  await makeFiles(release, trees);
  console.log((await publish(release.out, folder)).join('\n'));
  for (const { arch } of chosen.filter(target => !trees.has(target)))
    console.error(`release: no files were made for ${arch}; the reason is above`);
} catch (error) {
  console.error(`release: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
} finally {
  await rm(work, { recursive: true, force: true });
}
