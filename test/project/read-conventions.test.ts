import { expect, test } from 'vitest';
import { prepareRun } from '../../src/project/read-conventions.ts';
import { ioIn } from '../support/lint-command.ts';

test.each([
  ['site.yml', 'ansible'],
  ['add-member', 'quorate'],
])("if the user has chosen Ansible's meanings, %s gets those of %s", async (playbook, semantics) => {
  const { io } = ioIn(process.cwd(), { QUORATE_SEMANTICS: 'ansible' });

  const prepared = await prepareRun(io, playbook, {});

  expect(prepared.io.conventions.semantics).toBe(semantics);
});
