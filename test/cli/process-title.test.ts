import { expect, test } from 'vitest';
import { processTitle } from '../../src/cli/process-title.ts';

test.each([
  [['run', 'x.yml', '-e', 'token=swordfish', '--yes'], 'quorate run x.yml -e token=… --yes'],
  [['run', 'x.yml', '-etoken=swordfish'], 'quorate run x.yml -etoken=…'],
  [['run', 'x.yml', '--extra-vars', '{"token": "swordfish"}'], 'quorate run x.yml --extra-vars …'],
  [['run', 'x.yml', '--extra-vars=token=sword\nfish'], 'quorate run x.yml --extra-vars=token=…'],
  [['run', 'x.yml', '-e', '@secrets.yml'], undefined],
  [['status'], undefined],
])('the process title is derived from the arguments %j', (words, title) => expect(processTitle(words)).toBe(title));
