// The file modules leave the same folder as Ansible's, under any umask, and with neighbours that look like temporary files.
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { ansiblePlaybook, siteWithFakeSsh } from '../support/ansible-site.ts';

const SOURCE = '{{ playbook_dir }}/source';
const writers = {
  content: dest => ({ copy: { dest, content: 'new' } }),
  local: dest => ({ copy: { dest, src: 'source/file' } }),
  remote: dest => ({ copy: { dest, src: `${SOURCE}/file`, remote_src: true } }),
  preserved: dest => ({ copy: { dest, src: `${SOURCE}/file`, remote_src: true, mode: 'preserve' } }),
  template: dest => ({ template: { dest, src: 'source/file' } }),
  validated: dest => ({ template: { dest, src: 'source/file', validate: 'test -s %s' } }),
  octal: dest => ({ copy: { dest, content: 'new', mode: '0664' } }),
  symbolic: dest => ({ copy: { dest, content: 'new', mode: 'u+x' } }),
  classless: dest => ({ template: { dest, src: 'source/file', mode: '+x' } }),
  fetched: dest => ({ fetch: { dest, src: `${SOURCE}/file`, flat: true } }),
  touched: path => ({ file: { path, state: 'touch' } }),
  touched_symbolic: path => ({ file: { path, state: 'touch', mode: 'g+w,=rX' } }),
  linked: path => ({ file: { path, state: 'link', src: `${SOURCE}/file`, force: true } }),
};
const ofFolders = {
  folder: path => ({ file: { path: `${path}/inner`, state: 'directory' } }),
  folder_symbolic: path => ({ file: { path, state: 'directory', mode: 'g+w' } }),
  into_folder: dest => ({ copy: { dest: `${dest}/`, src: 'source/file' } }),
  tree: dest => ({ copy: { dest, src: 'source/' } }),
  remote_tree: dest => ({ copy: { dest, src: `${SOURCE}/`, remote_src: true } }),
};

const existing = Object.keys(writers).map(name => `old_${name}`);
const targets = [...existing, ...Object.keys(writers), ...Object.keys(ofFolders)];
const tasks = [
  ...Object.entries(writers).flatMap(([name, task]) => [task(`{{ out }}/${name}`), task(`{{ out }}/old_${name}`)]),
  ...Object.entries(ofFolders).map(([name, task]) => task(`{{ out }}/${name}`)),
];
const before = [...existing, ...targets.flatMap(name => [`${name}.new`, `${name}.tmp`, `${name}~`, `.${name}.new`])];

const scenes = ['022', '027', '077'].flatMap(umask => [false, true].map(become => ({ umask, become })));

test.each(scenes)('under the umask $umask, with become: $become', { timeout: 600_000 }, async ({ umask, become }) => {
  const here = await siteWithFakeSsh({
    'source/file': 'new\n',
    'source/inner/file': 'inner\n',
    'hosts.ini': 'here ansible_connection=local ansible_python_interpreter=/usr/bin/python3\n',
    'site.yml': JSON.stringify([{ hosts: 'all', gather_facts: false, become, tasks }]),
    ...Object.fromEntries(['theirs', 'ours'].flatMap(out => before.map(name => [`${out}/${name}`, 'old']))),
  });
  for (const out of ['theirs', 'ours']) for (const name of existing) await chmod(join(here.folder, out, name), 0o640);
  const words = (out: string) => ['site.yml', '-i', 'hosts.ini', '-e', `out=${join(here.folder, out)}`];
  const usual = process.umask(umask);
  try {
    const [theirs, ours] = [
      await ansiblePlaybook(here, ...words('theirs')),
      await here.quorate('run', ...words('ours')),
    ];
    expect(theirs.exitCode, theirs.said).toBe(0);
    expect(ours.exitCode, ours.said).toBe(0);
  } finally {
    process.umask(usual);
  }
  const listing = async (out: string) => {
    const tests = ['-printf', '%P %y %m %u:%g %l\n', '-type', 'f', '-exec', 'cksum', '{}', '+'];
    const { stdout } = await execa('find', ['.', ...tests], { cwd: join(here.folder, out), lines: true });
    return stdout.toSorted();
  };
  // Ansible gives a file that it replaces by a copy on the host the mode of the source, as the manual says.
  const expected = (await listing('theirs')).map(line => line.replace(/^old_remote f 644/, 'old_remote f 640'));
  expect(await listing('ours')).toEqual(expected);
});
