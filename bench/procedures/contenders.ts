// The programs that take turns in a procedure: the script of the floor, and one or two versions of quorate.
import { dirname, resolve } from 'node:path';
import { execa } from 'execa';
import { baselines } from '../compare-times.ts';
import type { Practice } from '../practice.ts';

/** This folder, as the head node sees it. */
export const HERE = '/opt/quorate/bench/procedures';

/** quorate extends its cache of compiled code during this many starts. */
const WARM_UP_STARTS = 5;

export interface Version {
  readonly name: 'baseline' | 'quorate';
  readonly root: string;
}

export const versions: readonly Version[] = [
  ...baselines.map(program => ({ name: 'baseline' as const, root: resolve(dirname(program), '..') })),
  { name: 'quorate', root: resolve('.') },
];

/** The command line that starts an installed version on the head node, and counts its jobs. */
export const commandOf = ({ name }: Version): readonly string[] => [
  '/opt/quorate-node',
  `--require=${HERE}/count-jobs.cjs`,
  `/opt/${name}-measured/dist/quorate.js`,
];

/** Copies a version to the head node's own disk, where it can keep compiled code as an installation does. */
export async function install(practice: Practice, version: Version): Promise<void> {
  const unpack = ['sh', '-c', 'mkdir "$1" && tar -xC "$1"', 'unpack', `/opt/${version.name}-measured`];
  const [program = '', ...args] = practice.command('exec', 'headnode', '--', ...unpack);
  const parts = ['package.json', 'dist', 'playbooks', 'schemas'];
  await execa('tar', ['-cC', version.root, '--exclude=dist/compiled', '--exclude=dist/types', ...parts]).pipe(
    program,
    args,
  );
  const repeat = ['sh', '-ec', `for start in $(seq ${WARM_UP_STARTS}); do "$@"; done`, 'repeat'];
  await practice.on('headnode', ...repeat, ...commandOf(version), 'run', 'verify', '--check');
}
