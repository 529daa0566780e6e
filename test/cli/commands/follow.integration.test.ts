// `runs show --follow` shows what the run's own terminal shows, although the run deletes its values when it ends.
import { once } from 'node:events';
import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test, vi } from 'vitest';
import { builtProgram } from '../../support/built-program.ts';
import { site } from '../../support/cli.ts';

const PLAYBOOK = `- hosts: localhost
  gather_facts: false
  vars_files: [words.yml]
  tasks:
    - shell: touch waits; until test -e followed; do sleep 0.1; done
    - { debug: { msg: "says {{ item }}" }, loop: "{{ words }}" }
`;

test('a follower gets the messages and items of the last tasks', async () => {
  const here = await site({ 'site.yml': PLAYBOOK, 'words.yml': 'words: [unstored]' });
  onTestFinished(here.remove);
  const start = (...words: string[]) =>
    execa(process.execPath, [builtProgram, ...words], {
      cwd: here.folder,
      env: { HOME: here.folder, QUORATE_STATE_DIR: join(here.folder, 'state') },
      stdin: 'ignore',
    });
  const run = start('run', 'site.yml');
  await vi.waitUntil(() => existsSync(join(here.folder, 'waits')), { timeout: 60_000 });
  const follower = start('runs', 'show', 'last', '--follow');
  await once(follower.stdout, 'data');
  // The follower reads on only after the run has deleted its values.
  follower.kill('SIGSTOP');
  await here.write('followed', '');
  await run.finally(() => follower.kill('SIGCONT'));
  expect(globSync(join(here.folder, 'state/runs/*/values.jsonl'))).toEqual([]);
  expect((await follower).stdout).toContain('says unstored');
});
