// `npm run test:new-debian`: types the documented commands in a clone of the present commit, in new Debians that have only git,
// Node and npm. It finds undeclared needs, and commands that work only with the versions of this machine.
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Argument, Command, Option } from '@commander-js/extra-typings';
import { execa } from 'execa';
import { installPrograms } from './install.ts';
import { CLONE, PARTS, type Part, REPOSITORY } from './new-debian/parts.ts';
import { enabledServers, makeSystem, runInside, type System } from './new-debian/system.ts';

/** The oldest and the newest versions that the README promises. */
const SYSTEMS: Readonly<Record<string, System>> = {
  12: { suite: 'bookworm', npm: '11' },
  13: { suite: 'trixie', npm: 'latest' },
};

/** Runs the scripts of a part, and returns what has gone wrong. */
async function runPart(root: string, { scripts, mayEnableServers }: Part): Promise<readonly string[]> {
  const before = enabledServers(root);
  const problems: string[] = [];
  for (const [title, lines] of Object.entries(scripts)) {
    console.log(`\n… ${title}`);
    if (!(await runInside(root, [`cd '${CLONE}'`, ...lines].join('\n')))) problems.push(`"${title}" has failed`);
  }
  const enabled = [...enabledServers(root).difference(before)];
  if (enabled.length > 0 && !mayEnableServers) problems.push(`it has enabled ${enabled.join(', ')}`);
  return problems;
}

const command = new Command('npm run test:new-debian --')
  .addArgument(new Argument('[parts...]', 'what to type (default: all)').choices(Object.keys(PARTS)))
  .addOption(new Option('--debian <version>', 'only this version').choices(Object.keys(SYSTEMS)))
  .parse();
if (process.getuid?.() !== 0 || process.env.npm_execpath === undefined)
  command.error("the new Debian needs root and npm's settings: as root, npm run test:new-debian", { exitCode: 2 });
const { debian } = command.opts();
const systems = Object.entries(SYSTEMS).filter(([version]) => debian === undefined || version === debian);
const parts = Object.entries(PARTS).filter(([name]) => command.args.length === 0 || command.args.includes(name));

await installPrograms(['main-job']);
const verdicts: string[] = [];
for (const [version, system] of systems) {
  console.log(`\n… making a new Debian ${version}`);
  const folder = await mkdtemp('/var/tmp/quorate-new-debian-');
  const base = join(folder, 'base');
  await makeSystem(base, system);
  await execa('git', ['clone', '--quiet', '--bare', '--no-local', '.', join(base, REPOSITORY)]);
  await execa('git', ['clone', '--quiet', join(base, REPOSITORY), join(base, CLONE)]);
  await runInside(base, 'echo "Node $(node --version), npm $(npm --version)"');
  let keepsMachine = false;
  // Each part gets a copy of the machine, so that none profits from what another has installed.
  for (const [name, part] of parts) {
    const root = join(folder, name);
    await execa('cp', ['--archive', base, root]);
    const problems = await runPart(root, part);
    if (problems.length === 0) {
      verdicts.push(`✓ Debian ${version}, ${name}`);
      await rm(root, { recursive: true });
    } else {
      verdicts.push(`✗ Debian ${version}, ${name}: ${problems.join('; ')}; its machine is kept in ${root}`);
      keepsMachine = true;
      process.exitCode = 1;
    }
  }
  await rm(keepsMachine ? base : folder, { recursive: true });
}
console.log(`\n${verdicts.join('\n')}`);
