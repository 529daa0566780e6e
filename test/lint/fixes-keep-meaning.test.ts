// `--fix` must never change what a playbook means. It either restores the text from before a typo, or leaves the typo
// alone.
import { expect, test } from 'vitest';
import { validators } from '../../src/generated/validators.js';
import { isAnsibleModule } from '../../src/language/analysis/modules/ansible-modules.ts';
import { applyFixes } from '../../src/lint/fixes.ts';
import { modules } from '../../src/modules/index.ts';
import { lintTexts } from '../support/lint-world.ts';

const real = { modules: new Map(modules.map(module => [module.name, module])), validators };

async function fixed(text: string): Promise<string> {
  let now = text;
  for (let round = 0; round < 10; round += 1) {
    const { text: next, applied } = applyFixes('a.yml', now, await lintTexts({ 'a.yml': now }, real));
    if (applied.length === 0) return now;
    now = next;
  }
  return now;
}

const play = (task: string): string => `- hosts: headnode\n  tasks:\n${task}`;

test.each([
  'mail: { msg: The snapshot is done }',
  'copr: { src: a, dest: /b }',
  'filter: { path: /a }',
  'seport: { port: 1 }',
  'statsd: { path: /a }',
  'ec2_snapshot: { name: a }',
  'community.general.mail: { msg: a }',
  'memmbers: { wholly: different }',
])('--fix leaves %s alone', async task => {
  const text = play(`    - ${task}\n`);
  expect(await fixed(text)).toBe(text);
});

test('no Ansible module is mistaken for a misspelt quorate module', () => {
  expect(modules.filter(({ name }) => /^(?:etcd|bcm|cmsh)/.test(name) && isAnsibleModule(name))).toEqual([]);
});

test('--fix leaves an anchored value alone if an alias also uses it', async () => {
  const text = play('    - rsync_dir: { src: /a, dest: /b, delete: &word "no" }\n    - debug: { msg: *word }\n');
  expect(await fixed(text)).toBe(text);
});

test('--fix either restores the original after a one-letter typo, or changes nothing', async () => {
  const sound = play(
    '    - rsync_dir: { src: /a, dest: /b, delete: false }\n      retries: 3\n      register: first\n' +
      '    - debug: { msg: "{{ first | string | length }}" }\n      ignore_errors: true\n',
  );
  const letters = [...sound.matchAll(/[a-z_]{4,}/g)].flatMap(({ 0: word, index }) =>
    [...word].map((_, i) => index + i),
  );
  let fixes = 0;
  // Misspells every third letter, in one of three typical ways.
  for (const [i, at] of letters.filter((_, i) => i % 3 === 0).entries()) {
    const [before, here, next, after] = [
      sound.slice(0, at),
      sound.charAt(at),
      sound.charAt(at + 1),
      sound.slice(at + 2),
    ];
    const ways = [`${next}`, `${here}${here}${next}`, `${next}${here}`];
    const text = `${before}${ways[i % 3]}${after}`;
    const found = await fixed(text);
    expect([text, sound]).toContain(found);
    if (found !== text) fixes += 1;
  }
  expect(fixes).toBeGreaterThan(10);
});
