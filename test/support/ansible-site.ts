import { chmod, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import { type Site, site } from './cli.ts';
import { SYSTEM_PATH } from './system-path.ts';

/** The Ansible with which quorate is compared. The variable names another one than that of the system. */
export const ANSIBLE_PLAYBOOK = process.env.QUORATE_OTHER_ANSIBLE ?? 'ansible-playbook';

/** True if that Ansible is ansible-core 2.20 or newer. The tests know its results, and those of 2.14. */
export async function isNewAnsible(): Promise<boolean> {
  const options = { env: { PATH: SYSTEM_PATH, LC_ALL: 'C.UTF-8' }, stdin: 'ignore' } as const;
  const { stdout } = await execa(ANSIBLE_PLAYBOOK, ['--version'], options);
  return Number(/\[core 2\.(\d+)/.exec(stdout)?.[1]) >= 20;
}

/** A folder for one test, in which `ssh` is test/support/fake-ssh.sh. */
export async function siteWithFakeSsh(files: Readonly<Record<string, string>>): Promise<Site> {
  const here = await site({ ...files, 'bin/ssh': await readFile('test/support/fake-ssh.sh', 'utf8') });
  onTestFinished(here.remove);
  await chmod(join(here.folder, 'bin/ssh'), 0o755);
  return here;
}

/** Runs ansible-playbook in the folder, as `Site.quorate` runs quorate. */
export async function ansiblePlaybook({ folder }: Site, ...words: readonly string[]) {
  const env = { PATH: `${join(folder, 'bin')}:${SYSTEM_PATH}`, HOME: folder, LC_ALL: 'C.UTF-8' };
  const { exitCode, all } = await execa(ANSIBLE_PLAYBOOK, words, {
    cwd: folder,
    env,
    extendEnv: false,
    stdin: 'ignore',
    all: true,
    reject: false,
  });
  return { exitCode, said: all };
}
