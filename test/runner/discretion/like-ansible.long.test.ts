// The reference for `values.integration.test.ts`: ansible-playbook uses the same markers, and shows none of them.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { ANSIBLE_PLAYBOOK } from '../../support/ansible-site.ts';
import { ENVIRONMENT, marker, OPTIONS, SOURCES, sourcesIn } from './marked-project.ts';
import { stagedProject } from './staged-project.ts';

test('ansible-playbook gives no marker away in a run that fails at its last task', { timeout: 900_000 }, async () => {
  const { folder } = await stagedProject(80);
  const { all } = await execa(ANSIBLE_PLAYBOOK, [...OPTIONS, '-e', `of_prompt=${marker('of_prompt')}`], {
    cwd: folder,
    env: { ...ENVIRONMENT, HOME: folder, LC_ALL: 'C.UTF-8' },
    stdin: 'ignore',
    all: true,
    reject: false,
  });
  expect(all).toMatch(/TASK \[Check the port\].*\nfatal: /);
  const noted = sourcesIn(readFileSync(join(folder, 'out/noted'), 'utf8'));
  expect(noted).toEqual(SOURCES.filter(source => source !== 'unused' && source !== 'after_edit'));
  expect(sourcesIn(all)).toEqual([]);
});
