// The journal does not have the values of files, so a resume reads them again and names what has changed.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { encryptVault } from '../../../../src/language/runtime/vault.ts';
import { announce, announced, GATE, playOn, printedOptions, projectWith, RUN } from './project.ts';

async function failedRun(files: Readonly<Record<string, string>>, options = '') {
  const project = await projectWith(playOn('web', [announce('first'), GATE, announce('last-{{ word }}')]), files);
  await project.type(`${RUN} ${options}`.trim());
  project.repair();
  return project;
}

describe.each([
  ['group_vars/web.yml', ''],
  ['host_vars/node005.yml', ''],
  ['given.yml', '-e @given.yml'],
])('%s', (file, options) => {
  const files = { [file]: 'word: old\nlogin: hunter2\n' };

  test('is read again, and a new comment is no edit', async () => {
    const { type, write } = await failedRun(files, options);
    await write(file, `# A comment\n${files[file]}`);
    expect(announced(await type('resume RUN'))).toEqual(['last-old']);
  });

  test('is named after an edit, with the variable and no value', async () => {
    const { type, write } = await failedRun(files, options);
    await write(file, 'word: newer\nlogin: hunter2\n');
    const { exitCode, said } = await type('resume RUN');
    expect([exitCode, said]).toEqual([exit.refused, expect.stringContaining(`${file}: word\n`)]);
    expect(said).not.toMatch(/hunter2|newer/);
    expect(announced(await type('resume RUN --accept-changes'))).toEqual(['last-newer']);
  });

  test('stops the resume if it is gone', async () => {
    const { type, folder } = await failedRun(files, options);
    await rm(join(folder, file));
    const refused = await type('resume RUN');
    expect(printedOptions(refused)).toEqual(['--accept-changes']);
    expect(refused).toMatchObject({
      exitCode: exit.refused,
      said: expect.stringMatching(`files that are gone: \\S+/${file} `),
      commands: [],
    });
  });
});

test('after an edit of an encrypted file, only the variable with another value is named', async () => {
  const encrypted = (word: string, salt: number): string =>
    encryptVault(`word: ${word}\nlogin: hunter2\npin: 7351294\n`, 'sesame', Buffer.alloc(32, salt));
  const files = { 'group_vars/web.yml': encrypted('older', 1), password: 'sesame' };
  const { type, write } = await failedRun(files, '--vault-password-file password');
  await write('group_vars/web.yml', encrypted('newer', 2));
  expect((await type('resume RUN')).said).toMatch(/\[plan-changed\]\n\S+web\.yml: word\nTo resume/);
});

test('a value of -e still overrides its file if the resume is given that file again', async () => {
  const { type } = await failedRun({ 'given.yml': 'word: of-file\n' }, '-e @given.yml -e word=typed');
  expect(announced(await type('resume RUN -e @given.yml', { answers: ['typed'] }))).toEqual(['last-typed']);
});

test('a resume needs a typed value again, and the end of the run says so', async () => {
  const { type, repair } = await projectWith(playOn('web', [announce('first'), GATE, announce('last-{{ word }}')]));
  expect((await type(`${RUN} -e word=typed`)).said).toContain('The resume asks for word again');
  repair();
  expect(await type('resume RUN --from p0.t1')).toMatchObject({
    exitCode: exit.invalid,
    said: expect.stringMatching(/quorate resume \S+ --from p0.t1 -e 'word=…'$/m),
  });
  expect(announced(await type('resume RUN', { answers: ['typed'] }))).toEqual(['last-typed']);
});

test.each(['node004', 'web', 'node004,node005', 'true'])('the journal keeps the typed value %s', async word => {
  const { type } = await failedRun({}, `-e word=${word}`);
  expect(announced(await type('resume RUN'))).toEqual([`last-${word}`]);
});

test('text at the prompt does not pass for the number that it spells', async () => {
  const { type } = await failedRun({}, '-e {"word":0}');
  expect((await type('resume RUN', { answers: ['0', 'no'] })).said).toContain('-e: word');
});

test.each([
  ['the same file', '-e @given.yml', '-e @given.yml', /there is no run to resume/],
  ['another file', '-e @given.yml', '-e @other.yml', /latest unfinished run/],
  ['the same value', '-e word=one', '-e word=one', /there is no run to resume/],
  ['another value', '-e word=one', '-e word=two', /latest unfinished run/],
])(
  'a later run with %s is compared with a failed one, although neither shows its values',
  async (_, first, later, said) => {
    const { type } = await failedRun({ 'given.yml': 'word: one\n', 'other.yml': 'word: two\n' }, first);
    expect((await type(`${RUN} ${later}`)).exitCode).toBe(exit.done);
    expect((await type('resume')).said).toMatch(said);
  },
);

test('an input may be a map with any keys', async () => {
  const site = playOn('web', [announce('of-{{ to.toString }}')], 'params: { to: { type: object } }');
  const { type } = await projectWith(site);
  expect(announced(await type(`${RUN} -e {"to":{"toString":"key"}}`))).toEqual(['of-key']);
});
