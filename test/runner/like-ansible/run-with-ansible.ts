import { chmod, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ansiblePlaybook } from '../../support/ansible-site.ts';
import { site } from '../../support/cli.ts';
import { describeRun, filesOf, type Scene } from './scene.ts';

/** Runs a scene with ansible-playbook, on one host at a time so that the order is fixed, and describes the run. */
export async function runWithAnsible(scene: Scene): Promise<string> {
  const files = Object.entries(filesOf(scene)).map(([name, data]) => [name, JSON.stringify(data)]);
  const here = await site({
    ...Object.fromEntries(files),
    'hosts.ini': 'one\ntwo\nthree\n',
    'bin/ssh': await readFile(new URL('ssh.sh', import.meta.url), 'utf8'),
    commands: '',
  });
  try {
    await chmod(join(here.folder, 'bin/ssh'), 0o755);
    const { exitCode } = await ansiblePlaybook(here, 'site.yml', '-i', 'hosts.ini', '--forks', '1');
    const lines = (await readFile(join(here.folder, 'commands'), 'utf8')).split('\n').filter(Boolean);
    return describeRun(
      lines.map(line => line.split(' ')),
      exitCode === 0,
    );
  } finally {
    await here.remove();
  }
}
