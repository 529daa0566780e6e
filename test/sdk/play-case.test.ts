import { expect, test } from 'vitest';
import { modules } from '../../src/modules/index.ts';
import { playCase } from '../../src/sdk/testing/play-case.ts';
import { cases } from '../cases/modules/directory.ts';

test('a module case without `changes` fails with the hint to add them', async () => {
  const directory = modules.find(({ name }) => name === 'directory');
  const changing = cases.find(({ expect: { changes } }) => Array.isArray(changes) && changes.length > 0);
  await expect(playCase(directory, { ...changing, expect: {} })).rejects.toThrow('`expect` needs `changes`: [{"what"');
});
