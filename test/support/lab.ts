// The practice cluster for end-to-end tests. Tests drive it as a user does, through the program.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { runIn } from '../../src/lab/hosts.ts';
import { withEtcd } from '../../src/lab/image/etcd.ts';
import { ensureImage } from '../../src/lab/image/image.ts';
import { thisMachine } from '../../src/lab/machine.ts';
import { type LabPaths, labPaths } from '../../src/lab/paths.ts';
import { LabProblem } from '../../src/lab/problem.ts';
import { hostOf, mustReadRecord } from '../../src/lab/record.ts';
import { labRequirements } from '../../src/lab/requirements.ts';
import type { Finished } from '../../src/stage/stage.ts';
import { full } from './full.ts';
import { startLab } from './start-lab.ts';

export { full };

export const projectRoot = fileURLToPath(new URL('../..', import.meta.url));

export type { Finished };

/** Runs `quorate` with these words, to its end. */
export async function quorate(words: readonly string[], input?: string): Promise<Finished> {
  const result = await execa('bin/quorate', words, {
    cwd: projectRoot,
    reject: false,
    // Longer than anything takes here (a run at the article's own delays takes four minutes); what hangs is said to, instead
    // of the test that waits for it.
    timeout: 600_000,
    ...(input === undefined ? { stdin: 'ignore' } : { input }),
  });
  return { exitCode: result.exitCode ?? 128, stdout: result.stdout, stderr: result.stderr };
}

/** A lab of a test file. */
export interface TestLab {
  readonly name: string;
  /** Where its things lie on this machine. */
  readonly paths: LabPaths;
  /** `quorate lab VERB --name NAME WORDS…` */
  lab(verb: string, ...words: string[]): Promise<Finished>;
  /** Runs a command on a host, as root: what `quorate lab exec` does, without starting a program for it. */
  exec(host: string, argv: readonly string[], input?: string): Promise<Finished>;
  /** The same, where it must succeed; answers its stdout. */
  must(host: string, argv: readonly string[], input?: string): Promise<string>;
  /** Runs etcdctl on a node as the article does, with the environment module; answers its stdout. */
  etcdctl(host: string, words: string): Promise<string>;
}

const machine = thisMachine({
  packageRoot: projectRoot,
  environment: process.env,
  signal: new AbortController().signal,
  say: () => undefined,
});

/** A script that has etcdctl, without what root's own profile prints or sets at some sites. */
export const withEtcdctl = (script: string): string[] => [
  'bash',
  '-c',
  `. /etc/profile && module load etcd && ${script}`,
];
export const etcdctlArgv = (words: string): string[] => withEtcdctl(`etcdctl ${words}`);

export function labNamed(name: string): TestLab {
  const paths = labPaths(machine.stateDir, name);
  const exec: TestLab['exec'] = async (hostName, argv, input) => {
    try {
      const record = await mustReadRecord(paths, name);
      const options = { timeoutMs: 600_000, ...(input === undefined ? {} : { input }) };
      return await runIn({ machine, paths, record }, hostOf(record, hostName), argv, options);
    } catch (error) {
      if (error instanceof LabProblem) return { exitCode: 4, stdout: '', stderr: error.message };
      throw error;
    }
  };
  const must: TestLab['must'] = async (host, argv, input) => {
    const { exitCode, stdout, stderr } = await exec(host, argv, input);
    if (exitCode !== 0) throw new Error(`${argv.join(' ')} on ${host} ended with ${exitCode}: ${stderr}${stdout}`);
    return stdout;
  };
  return {
    name,
    paths,
    exec,
    must,
    lab: (verb, ...words) => quorate(['lab', verb, '--name', name, ...words]),
    etcdctl: (host, words) => must(host, etcdctlArgv(words)),
  };
}

/** The folder with the programs of etcd 3.5, which are fetched unless a lab has needed them before. */
export async function programsOfEtcd35(): Promise<string> {
  const { etcdPrograms } = await withEtcd(machine, 'tests', await ensureImage(machine, 'tests'), '3.5');
  return `${etcdPrograms}/bin`;
}

/** Fails where a command of `quorate` did; answers what it printed. */
export function succeeded(finished: Finished): Finished {
  if (finished.exitCode !== 0) throw new Error(`ended with ${finished.exitCode}: ${finished.stderr}${finished.stdout}`);
  return finished;
}

const missing = await labRequirements({
  platform: process.platform,
  uid: process.getuid?.() ?? -1,
  path: process.env.PATH ?? '',
});

/** A suite of `npm run e2e:full` alone. */
export function describeInFull(title: string, suite: () => void): void {
  if (full) describe(title, suite);
}

/** A test of `npm run e2e:full` alone. */
export function testInFull(title: string, run: () => Promise<unknown>): void {
  if (full) test(title, run);
}

/**
 * A suite that needs the practice cluster. Where it cannot run here the suite is skipped, and its title says why; under
 * CI=true it fails instead, because there nobody would notice.
 */
export function describeOnLab(title: string, suite: () => void): void {
  if (missing.length === 0 || process.env.CI === 'true') describe(title, suite);
  else describe.skip(`${title} (no practice cluster here: lacks ${missing.map(one => one.what).join(', ')})`, suite);
}

/** Within a suite: a lab of this name is made before it, with what `up` is given besides, and removed after it. */
export function withLab(name: string, ...upOptions: string[]): TestLab {
  const lab = labNamed(name);
  beforeAll(async () => {
    if (missing.length > 0) throw new Error(`the practice cluster lacks ${missing.map(one => one.what).join(', ')}`);
    if (!existsSync(`${projectRoot}/dist/cmdaemon.js`)) throw new Error('dist/ is not built: npm run build');
    await startLab(lab, upOptions);
  });
  afterAll(async () => {
    await lab.lab('down');
  });
  return lab;
}
