import { expect, test } from 'vitest';
import { prepareRun } from '../../src/project/read-conventions.ts';
import { ioIn } from '../support/lint-command.ts';

test.each([
  ['site.yml', 'ansible'],
  ['add-member', 'quorate'],
])('with QUORATE_SEMANTICS=ansible, %s runs with the semantics of %s', async (playbook, semantics) => {
  const { io } = ioIn(process.cwd(), { QUORATE_SEMANTICS: 'ansible' });

  const prepared = await prepareRun(io, playbook, {});

  expect(prepared.io.conventions.semantics).toBe(semantics);
});
