import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runOptions } from '../../src/core/run-options.ts';
import { commandLine } from '../../src/io/command-line.ts';
import { suggestionsFor } from '../../src/project/run/suggestions.ts';
import { type Site, site } from '../support/cli.ts';

const io = { env: {} };

let folder: Site;
beforeAll(async () => {
  folder = await site({ 'more.yml': 'rack: a1\n' });
});
afterAll(() => folder.remove());

test('a suggested command is quoted for a shell and has the state directory', () => {
  const options = { inventory: 'my hosts.yml', extraVars: ["who=it's me"], limit: 'etcd,!node003' };
  expect(commandLine(io, ['run', 'site.yml'], options, runOptions)).toBe(
    "quorate run site.yml -i 'my hosts.yml' -e 'who=it'\\''s me' --limit 'etcd,!node003'",
  );
  expect(commandLine({ env: { QUORATE_STATE_DIR: '/a b' } }, ['resume', 'r1'])).toBe(
    "QUORATE_STATE_DIR='/a b' quorate resume r1",
  );
});

describe('the command that is suggested at the end of a run', () => {
  const outside = () => ({ env: {}, cwd: folder.folder });
  const begun = {
    playbook: 'site.yml',
    inputs: { nodes: 'a', rack: 'a1', etcd_cluster: 'second', size: 3 },
    secrets: ['token'],
  };

  test('has the inputs as they were given or typed at a prompt, and no secret', async () => {
    const options = { extraVars: ['@more.yml', 'nodes=a', 'token=hunter22', '{"token":"hunter22"}'] };
    const suggested = await suggestionsFor(outside(), 'r1', { ...begun, options: {} }, options);
    expect(suggested).toEqual({
      again: `quorate run site.yml -e @more.yml -e nodes=a -e etcd_cluster=second -e '{"size":3}' -e 'token=…'`,
      prefix: '',
      run: expect.objectContaining({ playbook: 'site.yml' }),
      details: 'quorate runs show r1',
    });
  });
});
