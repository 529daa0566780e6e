import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { PLATFORM_NAMES } from '../../../src/core/cluster.ts';
import { codes } from '../../../src/core/codes.ts';
import { risks } from '../../../src/core/risk-names.ts';
import { type Site, site } from '../../support/cli.ts';

let here: Site;
beforeAll(async () => {
  here = await site({
    'mine.yml':
      '# yaml-language-server: $schema=x\n# What mine is for. And more.\n#\n#   quorate run mine.yml\n- hosts: all\n  params:\n    node: { type: string }\n    token: { type: string, secret: true }\n    port: { type: integer, default: 1 }\n  tasks:\n    - debug: { msg: "{{ node }}{{ token }}{{ port }}" }\n',
    'wrong.yml': '# Wrong.\n- hosts: all\n  taks: []\n',
  });
});
afterAll(() => here.remove());

const doc = (...words: string[]) => here.quorate('doc', ...words);

describe('quorate doc', () => {
  test('without arguments lists all kinds of topic, within 80 columns and without colour in a pipe', async () => {
    const { exitCode, stdout } = await doc();
    const headings = stdout.match(/^[A-Z][a-z]+$/gm);
    expect(headings).toEqual([
      'Playbooks',
      'Guides',
      'Modules',
      'Keywords',
      'Filters',
      'Tests',
      'Lookups',
      'Functions',
      'Methods',
      'Risks',
      'Codes',
      'Findings',
    ]);
    expect(stdout).toMatch(/^ {2}etcd_health +Waits until/m);
    expect(stdout).toMatch(/combine, comment/);
    expect(Math.max(...stdout.split('\n').map(line => line.length))).toBeLessThanOrEqual(80);
    expect(stdout).not.toContain('\u001b');
    expect(exitCode).toBe(0);
  });

  test.each([
    ['replace-online-member', /Goal:.* requested members.*Platforms:\S* bcm\n.*provision_timeout/s],
    ['unfinishable', /An error is certain if.*docs\/running\.md/s],
    ['data-differ', /different hashes.*Above 256 MiB/s],
  ])('shows the detailed rules in the entry for %s', async (name, rules) => {
    expect((await here.quorate('doc', name, '--format', 'markdown')).stdout).toMatch(rules);
  });

  test('explains every risk and every error code', async () => {
    const listed = async (kind: string) => (await doc(kind, '--format', 'markdown')).stdout.match(/(?<=^- `)[\w-]+/gm);
    expect(await listed('risks')).toEqual(Object.keys(risks).sort());
    expect(await listed('codes')).toEqual(Object.keys(codes).sort());
    expect((await doc('unknown-effect')).stdout).toContain('`--allow unknown-effect` accepts');
    expect((await doc('outcome-unknown')).stdout).toContain('--assume-done');
  });

  test('explains the format of tests, and points there from the tests of expressions', async () => {
    expect((await doc('test')).stdout).toMatch(/quorate doc\s+test-file/);
    expect((await doc('test-file')).stdout).toMatch(/^ {2}answers +Answers/m);
    expect((await doc('testing', 'expect')).stdout).toContain('files[].contains');
    expect((await doc('faults')).stdout).toContain('node-off: HOST');
  });

  test('--help groups the commands by their use, and names all platforms', async () => {
    const { stdout } = await here.quorate('--help');
    expect(stdout).toMatch(
      /Get started:\n {2}demo .*Write and test playbooks:.*Lint playbooks:\n {2}lint .*Options:.*Operate a cluster:\n {2}run /s,
    );
    expect(stdout.trimEnd().split('\n').slice(-23).join('\n')).toMatch(/^ {2}run .*^ {2}status /ms);
    for (const platform of PLATFORM_NAMES) expect(stdout.split('Get started:')[0]).toContain(platform);
  });

  test("shows a module's reference for the terminal and as Markdown", async () => {
    const terminal = (await doc('etcd_health')).stdout;
    expect(terminal).toMatch(/^etcd_health\n\nWaits until/);
    expect(terminal).toMatch(/^ {2}stable_for {2}number, default `6`\n {6}Seconds/m);
    expect(Math.max(...terminal.split('\n').map(line => line.length))).toBeLessThanOrEqual(80);
    expect((await doc('etcd_health', '--format', 'markdown')).stdout).toMatch(/^\| `stable_for` \| number \| `6` \|/m);
  });

  test('explains an error code, and adds the rationale and examples for a lint code', async () => {
    expect((await doc('code', 'no-quorum')).stdout).toContain(`no-quorum (code)\n\n${codes['no-quorum']}`);
    const { stdout } = await doc('voter-added');
    expect(stdout).toMatch(
      /^voter-added \(code\)\n\nerror: A member is added as a voter[\s\S]*^Bad:\n[\s\S]*^Good:\n/m,
    );
    expect(stdout).not.toContain('unwatched-promotion');
  });

  test('shows all entries for an ambiguous name, and how to select one', async () => {
    const { stdout } = await doc('default');
    expect(stdout).toMatch(/^default \(keyword\)\n[\s\S]*^default\(default_value.*\(filter\)\n/m);
    expect(stdout).toMatch(/`quorate doc keyword default`, `quorate doc filter default`/);
    expect((await doc('filter', 'default')).stdout).not.toContain('(keyword)');
    expect((await doc('filter', 'd')).stdout).toMatch(/^default\(/);
  });

  test.each<[string[], RegExp]>([
    [['filters'], /^Filters\n\n {2}abs +The absolute value of the number/],
    [['keyword'], /^Keywords\n/],
    [['when'], /Of a task, a block, [\s\S]*Takes: [\s\S]*when: result\.changed/],
    [['meta'], /flush_handlers[\s\S]*Takes: one of flush_handlers/],
    [['superset'], /\(test\)/],
    [['env'], /^env \(lookup\)\n\n.*environment[\s\S]*lookup\('env'/],
    [['ansible.builtin.stat'], /^stat\n/],
    [
      ['add-member'],
      /Adds one node[\s\S]*^ {4}quorate run add-member -e node=node003[\s\S]*^ {2}node {2}node, required/m,
    ],
    [['mine.yml'], /^mine\.yml\n\nWhat mine is for\. And more\.\n\n {4}quorate run mine\.yml\n\nInputs/],
    [['file', '--snippet'], /^- file:\n {4}path:/],
    [['add-member', '--snippet'], /^quorate run add-member -e node=NODE$/],
    [['preflight', '--snippet'], /^quorate run preflight$/],
    [['mine.yml', '--snippet'], /^# secret, asked for at the terminal: token\nquorate run mine\.yml -e node=NODE$/],
    [['rolling'], /No entry is called rolling.*rolling-restart/s],
    [['restarts'], /reboot .*Restarts the host/s],
  ])('%j prints the matching entry', async (words, says) => {
    const { exitCode, stdout, stderr } = await doc(...words);
    expect(stdout).toMatch(says);
    expect(stderr).toBe('');
    expect(exitCode).toBe(0);
  });

  test.each<[string[], number, RegExp]>([
    [
      ['etcd_helth'],
      2,
      /no module, playbook, keyword, filter or finding called etcd_helth\n {2}→ did you mean `etcd_health`\?/,
    ],
    [['quota-exeeded'], 2, /did you mean `quota-exceeded`\?/],
    [['test', 'succeded'], 2, /no test called succeded\n {2}→ did you mean `succeeded`\?/],
    [['test', 'to_json'], 2, /no test called to_json/],
    [['filtr', 'default'], 2, /did you mean `filter`\?/],
    [['when', '--snippet'], 2, /when has no snippet/],
    [['missing.yml'], 2, /there is no file missing\.yml/],
    [['wrong.yml'], 3, /`taks` is not a keyword of a play/],
    [['stat', '--format', 'html'], 2, /Allowed choices are terminal, markdown/],
  ])('with %j exits with %i', async (words, code, says) => {
    const { exitCode, stdout, stderr } = await doc(...words);
    expect(stderr).toMatch(says);
    expect(stdout).toBe('');
    expect(exitCode).toBe(code);
  });
});

describe('an internal module', () => {
  test('has its entry, which says that it is internal', async () => {
    const { exitCode, stdout } = await doc('etcd_restore_plan');
    expect(exitCode).toBe(0);
    expect(stdout).toContain('It is an internal step of the shipped playbooks.');
  });

  test('is left out of the lists of modules', async () => {
    const { stdout } = await doc('modules');
    expect(stdout).toContain('etcdctl_member');
    expect(stdout).not.toContain('etcd_restore_plan');
  });

  test('is not suggested for a misspelt name', async () => {
    await here.write('typo.yml', '- hosts: all\n  tasks:\n    - etcd_save_dta: {}\n');
    const { stdout, stderr } = await here.quorate('lint', 'typo.yml');
    expect(stdout + stderr).toContain('there is no module `etcd_save_dta`');
    expect(stdout + stderr).not.toContain('etcd_save_data');
  });
});

const FIRST_GROUP = /^From the vendor's article:\n+ {2}extend-to-three +goes from one member to three/m;

test('the help of run has the common options first, then the others and the playbooks', async () => {
  const { stdout } = await here.quorate('run', '--help');
  expect(stdout).toMatch(/Common options:.*--extra-vars.*--yes.*--start-at-task.*--ssh-common-args.*--via/s);
  expect(stdout).toMatch(FIRST_GROUP);
});

test.each(['run', 'plan'])(
  '`quorate %s` without a playbook is a usage error that first lists the shipped playbooks',
  async command => {
    const { stdout, stderr, exitCode } = await here.quorate(command);
    expect(stderr.search(FIRST_GROUP)).toBe(0);
    expect(stderr).toContain(`quorate ${command} PLAYBOOK`);
    expect({ stdout, exitCode }).toEqual({ stdout: '', exitCode: 2 });
  },
);

test.each([[[]], [['playbooks']]])("doc %j begins with the article's playbooks", async words => {
  expect((await doc(...words)).stdout.search(FIRST_GROUP)).toBe('Playbooks\n\n'.length);
});

test('doc article has a command for each scenario, and a playbook for each section', async () => {
  const { stdout } = await doc('article');
  expect(stdout).toMatch(/^ +quorate run migrate-member -e from=node003 -e to=node004$/m);
  expect(stdout).toMatch(/^ {2}6\.4 Promote +add-member \(wait_for_learner, etcdctl_member\)$/m);
});

test('`quorate doc` prefers a playbook to an Ansible module of the same name', async () => {
  expect((await doc('snapshot', '--snippet')).said).toMatch(/^quorate run snapshot/);
});
