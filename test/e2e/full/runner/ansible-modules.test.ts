// Ansible's `synchronize`, and modules that go wrong, with the ansible-core and the rsync of this machine
// (`apt-get install ansible rsync`).
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { StampedEvent } from '../../../../src/core/event.ts';
import { describeOnLab, projectRoot, withLab } from '../../../support/lab.ts';
import { accessLab, inventoryLine, type LabAccess } from '../../../support/lab-access.ts';

const NEW_FOLDER = 'cd+++++++++ ./';
const sent = (...files: readonly string[]) => files.map(file => `<f+++++++++ ${file}`);
const created = (folder: string) => [`created directory ${folder}`, NEW_FOLDER];

interface Case {
  readonly args: Readonly<Record<string, unknown>>;
  readonly on?: string;
  readonly says: readonly string[];
}
const CASES: readonly Case[] = [
  {
    args: { src: 'tree', dest: '/root/out/' },
    says: ['created directory /root/out', 'cd+++++++++ tree/', ...sent('tree/a', 'tree/b')],
  },
  {
    args: { src: 'tree/', dest: '/root/old/', delete: true, rsync_opts: ['--omit-dir-times'] },
    says: [...sent('a', 'b'), '*deleting   old'],
  },
  {
    args: { src: 'tree/', dest: '/root/some', rsync_opts: ['--exclude=b'] },
    says: [...created('/root/some'), ...sent('a')],
  },
  {
    args: { src: 'tree/', dest: '/root/sum', archive: false, recursive: true, checksum: true },
    says: [...created('/root/sum'), ...sent('a', 'b')],
  },
  { args: { src: '/etc/hostname', dest: 'pulled', mode: 'pull' }, says: ['>f+++++++++ hostname'] },
  { args: { src: '/etc/hostname', dest: '/root/from-head' }, on: 'headnode', says: sent('hostname') },
  {
    args: { src: '/root/kept/', dest: '/root/copy' },
    on: 'node001',
    says: [...created('/root/copy'), '>f+++++++++ kept'],
  },
];

const MODULE = `import os, subprocess, sys
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule(argument_spec={}, supports_check_mode=True)
`;
/** The Python code of each module, and the message that is expected for it. */
const BROKEN = {
  chatty: ['print("Welcome!"); module.exit_json(changed=True)', /^$/],
  leaves_a_process: ['subprocess.Popen(["sleep", "600"]); module.exit_json(changed=True)', /^$/],
  killed: ['os.kill(os.getpid(), 9)', /^killed ended with status 137 \(killed\) and without a result$/],
  crashes: ['raise ValueError("a defect")', /^crashes (?:ended with status 1 .*: ValueError|failed): a defect$/],
  silent: ['print("only text")', /^silent ended with status 0 and without a result: only text$/],
  incomplete: ['import lost', /^incomplete (?:ended with .*: ModuleNotFoundError|failed): No module named 'lost'$/],
  'acme.tools.broken': [
    'from ansible_collections.acme.tools.plugins.module_utils import lost',
    /^Ansible's module acme.tools.broken cannot be packed: Could not find imported module support code/,
  ],
} as const;

const hasPrograms =
  existsSync('/usr/bin/rsync') && existsSync('/usr/lib/python3/dist-packages/ansible_collections/ansible/posix');

describeOnLab('modules of Ansible', () => {
  const lab = withLab('e2e-ansible-modules', '--nodes', '1');
  let folder = '';
  let access: LabAccess;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'quorate-ansible-modules-'));
    access = await accessLab(lab.name, folder);
    await mkdir(join(folder, 'roles/web/files/tree'), { recursive: true });
    await mkdir(join(folder, 'roles/web/tasks'));
    for (const name of ['a', 'b']) await writeFile(join(folder, 'roles/web/files/tree', name), `${name}\n`);
    const tasks = CASES.map(({ args, on }) => ({
      synchronize: args,
      ...(on === undefined ? {} : { delegate_to: on }),
    }));
    await writeFile(join(folder, 'roles/web/tasks/main.yml'), stringify(tasks));
    await writeFile(join(folder, 'site.yml'), '- hosts: node001\n  gather_facts: false\n  roles: [web]\n');
    await writeFile(join(folder, 'hosts'), `${inventoryLine('node001')}headnode ansible_host=10.141.255.254\n`);
    await lab.must('node001', ['sh', '-c', 'cd /root; mkdir old kept; echo old > old/old; echo kept > kept/kept']);
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  /** The result of each task. */
  async function run(playbook: string, ...words: readonly string[]) {
    const command = [
      join(projectRoot, 'bin/quorate'),
      'run',
      playbook,
      '-i',
      'hosts',
      '--yes',
      '--json',
      '-v',
      ...words,
    ];
    const [program = '', ...args] = [...access.inNetwork, ...command];
    const env = { PATH: access.PATH, QUORATE_STATE_DIR: join(folder, 'state') };
    const { stdout, stderr } = await execa(program, args, { cwd: folder, env, reject: false, stdin: 'ignore' });
    expect(stderr).toBe('');
    const events = stdout.split('\n').map((line): StampedEvent => JSON.parse(line));
    return events.flatMap(event => (event.type === 'ended' ? [event.result] : []));
  }

  test.skipIf(!hasPrograms)(
    'synchronize reports the changes of rsync in check mode and in a real run, and is idempotent',
    async () => {
      const expected = CASES.map(({ says }) => ({ changed: true, stdout_lines: says }));
      expect(await run('site.yml', '--check')).toMatchObject(expected);
      expect(await readdir(folder)).not.toContain('pulled');
      expect(await run('site.yml')).toMatchObject(expected);
      expect(await readdir(folder)).toContain('pulled');
      expect(await run('site.yml')).toMatchObject(CASES.map(() => ({ changed: false, stdout_lines: [] })));
    },
  );

  test.skipIf(!hasPrograms)('each module that goes wrong ends in one clear error, and the run continues', async () => {
    const plugins = join(folder, 'collections/ansible_collections/acme/tools/plugins/modules');
    await mkdir(plugins, { recursive: true });
    await mkdir(join(folder, 'library'));
    for (const [name, [code]] of Object.entries(BROKEN)) {
      const path = name.includes('.') ? join(plugins, 'broken.py') : join(folder, 'library', `${name}.py`);
      await writeFile(path, `${MODULE}${code}\n`);
    }
    const tasks = Object.keys(BROKEN).map(name => ({ [name]: {}, ignore_errors: true }));
    await writeFile(join(folder, 'broken.yml'), stringify([{ hosts: 'node001', gather_facts: false, tasks }]));
    const results = await run('broken.yml');
    for (const [i, [, message]] of Object.values(BROKEN).entries()) {
      expect(results[i]).toMatchObject({ failed: message.source !== '^$', message: expect.stringMatching(message) });
    }
  });

  test.skipIf(!hasPrograms)(
    'the error distinguishes a host without Python from a wrong ansible_python_interpreter',
    async () => {
      const task = { getent: { database: 'passwd', key: 'root' }, ignore_errors: true };
      const play = { hosts: 'node001', gather_facts: false, tasks: [task] };
      await writeFile(join(folder, 'python.yml'), stringify([play]));
      const named = await run('python.yml', '-e', 'ansible_python_interpreter=/opt/python3');
      expect(named).toMatchObject([{ message: 'node001 has no /opt/python3, which ansible_python_interpreter names' }]);
      await lab.must('node001', ['sh', '-c', 'mkdir /root/gone; mv /usr/bin/python* /root/gone']);
      expect(await run('python.yml')).toMatchObject([{ message: 'node001 has no Python, which getent needs' }]);
    },
  );
});
