import { expect, test } from 'vitest';
import { dropIns, expectationsOf, playbookWith } from './drop-ins.ts';
import { projectWith } from './project.ts';

test.each(dropIns)('`quorate test` judges the drop-in correctly: $name', async dropIn => {
  const here = await projectWith(playbookWith(dropIn), expectationsOf(dropIn));
  const { exitCode, stdout } = await here.quorate('test');
  expect(stdout).toMatch(dropIn.says);
  expect(exitCode, stdout).toBe(dropIn.passes ? 0 : 4);
});
