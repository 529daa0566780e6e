import { afterAll, expect, test } from 'vitest';
import { site } from '../support/cli.ts';

const here = await site({
  'site.yml': `
- hosts: all
  params:
    nodes: { type: nodes }
    backup_dir: { type: string, default: /backup }
    token: { type: string, secret: true, default: null }
  tasks: []
`,
  'plain.yml': '- hosts: all\n  tasks:\n    - debug: { msg: "{{ greeting }}" }\n',
  'broken.yml': 'greeting: [hello\n',
});
afterAll(() => here.remove());

test.each([
  ['run site.yml nodes=a,b --yes', 'run site.yml -e nodes=a,b --yes'],
  ['plan -i hosts.ini nodes=a site.yml', 'plan site.yml -e nodes=a -i hosts.ini'],
  ['run site.yml --nodes a,b --backup-dir=/tmp', 'run site.yml -e nodes=a,b -e backup_dir=/tmp'],
  ['run site.yml -e nodes=a, b, c', 'run site.yml -e nodes=a,b,c'],
  ['run site.yml -e nodes=a nodes=b nodes=c', 'run site.yml -e nodes=a,b,c'],
  ['run site.yml verify nodes=a', 'run site.yml verify -e nodes=a'],
  ['run site.yml a b -e @more.yml', 'run site.yml -e nodes=a,b -e @more.yml'],
  ['run site.yml nodes=a token=hunter2', "run site.yml -e nodes=a -e 'token=…'"],
])('`quorate %s` is a usage error that suggests `quorate %s`', async (typed, meant) => {
  expect(await here.quorate(...typed.split(' '))).toMatchObject({
    exitCode: 2,
    stderr: `error: an input of the playbook is given as one word, -e NAME=VALUE\n  → quorate ${meant}`,
  });
});

test.each([
  ['run site.yml -e nodes=a --ceck', 'Did you mean --check?'],
  ['run site.yml -e nodes=a -Z', "unknown option '-Z'"],
  ['plan site.yml -e backup_dir=/a /b', 'too many arguments'],
  ['plan missing.yml other.yml', 'too many arguments'],
])('`quorate %s` gets its own usage error, not the hint about -e', async (typed, says) => {
  expect(await here.quorate(...typed.split(' '))).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(says) });
});

test.each(['run site.yml site.yml -e nodes=a', 'run site.yml verify', 'run site.yml verfy -e nodes=a'])(
  '`quorate %s` treats the extra argument as a playbook, not as a misplaced input',
  async typed => {
    const { exitCode, stderr } = await here.quorate(...typed.split(' '));
    expect(stderr).toContain('there is no inventory');
    expect(exitCode).toBe(3);
  },
);

test('a broken file of inputs is the only error, although the playbook then lacks a variable', async () => {
  const { exitCode, stderr } = await here.quorate('run', 'plain.yml', '-i', 'a,', '-e', '@broken.yml');
  expect(exitCode).toBe(3);
  expect(stderr.match(/^error: .*/gm)).toEqual([expect.stringContaining('broken.yml cannot be read')]);
});
