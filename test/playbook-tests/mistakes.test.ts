import { expect, test } from 'vitest';
import { splitWords } from '../../src/modules/commands/command-words.ts';
import { mistakes } from './mistakes.ts';
import { project, testFile } from './project.ts';

const withoutTimes = (text: string): string => text.replace(/ {2}(\d+ trials, )?[\d.]+ s$/gm, '');

test.each(mistakes)('$name fails a test that the corrected playbook passes', async mistake => {
  const { playbook, edit, failure } = mistake;
  const here = await project({ 'site.yml': playbook, 'site.test.yml': testFile(mistake.test) });
  const right = await here.quorate('test');
  expect(right.exitCode, right.said).toBe(0);

  await here.write('site.yml', playbook.replace(...edit));
  const wrong = await here.quorate('test');
  expect(wrong.stdout).toMatch(failure);
  expect(wrong.exitCode).toBe(4);

  const printed = splitWords(/to repeat this test: quorate (.*)/.exec(wrong.stdout)?.[1] ?? '');
  const again = await here.quorate(...('words' in printed ? printed.words : []));
  expect(withoutTimes(again.stdout)).toBe(withoutTimes(wrong.stdout));
});
