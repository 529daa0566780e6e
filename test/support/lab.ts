// The practice cluster for end-to-end tests. Tests drive it as a user does, through the program.
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe } from 'vitest';
import { registerLab } from '../../scripts/jobs/labs.ts';
import { type EtcdChoice, etcdDirectoryOf, withEtcd } from '../../src/lab/image/etcd.ts';
import { ensureImage } from '../../src/lab/image/image.ts';
import type { KubeadmInstallation } from '../../src/lab/kubeadm/layout.ts';
import { ensureInstallation } from '../../src/lab/kubeadm/programs.ts';
import { type CommandResult, thisMachine, thisProcess } from '../../src/lab/machine.ts';
import { labRequirements } from '../../src/lab/requirements.ts';
import { etcdctlArgv, type LabDriver, labDriver, succeeded, withEtcdctl } from '../../src/stage/lab/driver.ts';
import { NEWER_ETCD } from './chosen-etcd.ts';
import { startLab } from './start-lab.ts';

export const projectRoot = fileURLToPath(new URL('../..', import.meta.url));

export { type CommandResult as Finished, etcdctlArgv, succeeded, withEtcdctl };

export type TestLab = LabDriver;

/** Runs `quorate` with these words, to its end. */
export async function quorate(words: readonly string[], input?: string): Promise<CommandResult> {
  const result = await execa('bin/quorate', words, {
    cwd: projectRoot,
    reject: false,
    // The longest run takes four minutes. With this limit, a hang is reported for the command instead of the test.
    timeout: 600_000,
    ...(input === undefined ? { stdin: 'ignore' } : { input }),
  });
  return { exitCode: result.exitCode ?? 128, stdout: result.stdout, stderr: result.stderr };
}

const machine = thisMachine({
  packageRoot: projectRoot,
  environment: process.env,
  signal: new AbortController().signal,
  say: () => undefined,
});

/** Adds `stable_for=1` to the arguments of `quorate run`, so that tests do not wait 6 s after each step. */
export function quickly([playbook = '', ...words]: readonly string[]): readonly string[] {
  const file = `${projectRoot}/playbooks/${playbook}.yml`;
  const waits = existsSync(file) && /common_params:[^\]]*\bstable_for\b/.test(readFileSync(file, 'utf8'));
  return [playbook, ...words, ...(waits ? ['-e', 'stable_for=1'] : [])];
}

export function labNamed(name: string): TestLab {
  registerLab(name);
  return { ...labDriver(machine, name, words => quorate(['lab', ...words])), runWords: quickly };
}

const imageWith = async (etcd: EtcdChoice) =>
  await withEtcd(machine, 'tests', await ensureImage(machine, 'tests'), etcd);

/** The programs and the container images of a control plane. */
export async function kubeadmInstallation(): Promise<KubeadmInstallation> {
  return await ensureInstallation(machine, 'tests', await imageWith(NEWER_ETCD));
}

/** The folder with the programs of etcd 3.4, which are fetched unless the image of the practice cluster has them. */
export async function programsOfEtcd34(): Promise<string> {
  return `${etcdDirectoryOf(await imageWith('3.4'))}/bin`;
}

/** The folder with the programs of etcd 3.5, which are fetched unless a lab has needed them before. */
export async function programsOfEtcd35(): Promise<string> {
  return `${etcdDirectoryOf(await imageWith(NEWER_ETCD))}/bin`;
}

const missing = await labRequirements({ ...thisProcess, path: process.env.PATH ?? '' });

/**
 * Defines a suite that needs the practice cluster. If that cannot run here, the suite is skipped, with the reason in
 * its title. Under CI=true it fails instead, because nobody would notice the skip.
 */
export function describeOnLab(title: string, suite: () => void): void {
  if (missing.length === 0 || process.env.CI === 'true') describe(title, suite);
  else describe.skip(`${title} (no practice cluster here: lacks ${missing.map(one => one.what).join(', ')})`, suite);
}

/** Starts a lab with these options of `lab up` before the enclosing suite, and removes it afterwards. */
export function withLab(name: string, ...upOptions: string[]): TestLab {
  const lab = labNamed(name);
  beforeAll(async () => {
    if (missing.length > 0) throw new Error(`the practice cluster lacks ${missing.map(one => one.what).join(', ')}`);
    if (!existsSync(`${projectRoot}/dist/cmdaemon.js`)) throw new Error('dist/ is not built: npm run build');
    await startLab(lab, upOptions);
  }, 900_000);
  afterAll(async () => {
    await lab.lab('down');
  });
  return lab;
}
