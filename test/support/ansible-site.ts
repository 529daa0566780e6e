import { existsSync } from 'node:fs';
import { chmod, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import { referenceAnsible } from '../../scripts/conda.ts';
import { type Site, site } from './cli.ts';
import { SYSTEM_PATH } from './system-path.ts';

export const ANSIBLE_PLAYBOOK = referenceAnsible('ansible-playbook');

/** True if the comparisons with Ansible are skipped. In CI, they fail instead. */
export const lacksAnsible = !existsSync(ANSIBLE_PLAYBOOK) && process.env.CI !== 'true';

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
