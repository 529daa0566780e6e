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

  test('is read again, and is not named if it is as it was', async () => {
    const { type, write } = await failedRun(files, options);
    await write(file, files[file]);
    const resumed = await type('resume RUN');
    expect([announced(resumed), resumed.said.includes('changed since')]).toEqual([['last-old'], false]);
  });

  test('is named after an edit, without any value, and the resume goes on', async () => {
    const { type, write } = await failedRun(files, options);
    await write(file, 'word: newer\nlogin: hunter2\n');
    const resumed = await type('resume RUN');
    expect(resumed.said).toMatch(new RegExp(`changed since the run began: \\S*${file}\n`));
    expect(resumed.said).not.toMatch(/hunter2|newer/);
    expect(announced(resumed)).toEqual(['last-newer']);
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

describe('a host_vars with many files', () => {
  const names = Array.from({ length: 40 }, (_, n) => `host_vars/node005/part${n}.yml`);
  const files = Object.fromEntries(names.map((name, n) => [name, n === 7 ? 'word: old\n' : `v${n}: ${n}\n`]));

  test('is not named if it is as it was', async () => {
    const resumed = await (await failedRun(files)).type('resume RUN');
    expect([announced(resumed), resumed.said.includes('changed since')]).toEqual([['last-old'], false]);
  });

  test('is named as a whole after an edit, because its files share a digest', async () => {
    const { type, write } = await failedRun(files);
    await write(names[7], 'word: newer\n');
    const resumed = await type('resume RUN');
    expect(resumed.said).toMatch(/changed since the run began: \S*\/host_vars\n/);
    expect(announced(resumed)).toEqual(['last-newer']);
  });

  test('stops the resume if one of them is gone', async () => {
    const { type, folder } = await failedRun(files);
    await rm(join(folder, names[3]));
    expect(await type('resume RUN')).toMatchObject({
      exitCode: exit.refused,
      said: expect.stringMatching(/files that are gone: \S+part3.yml /),
    });
  });
});

test('after an edit of an encrypted file, only that file is named', async () => {
  const encrypted = (word: string, salt: number): string =>
    encryptVault(`word: ${word}\nlogin: hunter2\npin: 7351294\n`, 'sesame', Buffer.alloc(32, salt));
  const files = { 'group_vars/web.yml': encrypted('older', 1), password: 'sesame' };
  const { type, write } = await failedRun(files, '--vault-password-file password');
  await write('group_vars/web.yml', encrypted('newer', 2));
  expect((await type('resume RUN')).said).toMatch(/^quorate: changed since the run began: \S+web\.yml\n/);
});

test('a value of -e still overrides its file if the resume is given that file again', async () => {
  const { type } = await failedRun({ 'given.yml': 'word: of-file\n' }, '-e @given.yml -e word=typed');
  expect(announced(await type('resume RUN -e @given.yml', { answers: ['typed'] }))).toEqual(['last-typed']);
});

test('a resume needs a typed value again, and each printed command has a place for it', async () => {
  const { type, repair } = await projectWith(playOn('web', [announce('first'), GATE, announce('last-{{ word }}')]));
  const failed = await type(`${RUN} -e word=typed`);
  expect(printedOptions(failed)).toEqual(["-e 'word=…'", '', "-e 'word=…' --assume-done p0.t1"]);
  expect(failed.said).toMatch(/at a terminal.*:\n.*resume \S+$/m);
  expect((await type('resume')).said).toMatch(/quorate resume \S+ -e 'word=…'$/m);
  repair();
  expect(await type('resume RUN --from p0.t1')).toMatchObject({
    exitCode: exit.invalid,
    said: expect.stringMatching(/quorate resume \S+ -e 'word=…' --from p0.t1$/m),
  });
  expect(announced(await type('resume RUN -e word=…', { answers: ['typed'] }))).toEqual(['last-typed']);
});

test.each(['node004', 'web', 'node004,node005', 'true'])('the journal keeps the typed value %s', async word => {
  const { type } = await failedRun({}, `-e word=${word}`);
  expect(announced(await type('resume RUN'))).toEqual([`last-${word}`]);
});

test('the choices after an edit keep the place for a value that was just given', async () => {
  const site = playOn('web', [announce('first-{{ word }}'), GATE]);
  const { type, write } = await projectWith(site);
  await type(`${RUN} -e word=typed`);
  await write('site.yml', site.replace('wall first', 'wall second'));
  expect(printedOptions(await type('resume RUN -e word=typed'))).toEqual([
    "-e 'word=…' --accept-changes --from p0.t0",
    "-e 'word=…' --accept-changes",
  ]);
});

describe('the type of a value of -e', () => {
  const TYPE = announce('last-{{ word | to_json | b64encode }}');
  const announcing = (json: string) => [`last-${Buffer.from(json).toString('base64')}`];

  async function typedRun(option: string) {
    const project = await projectWith(playOn('web', [announce('first'), GATE, TYPE]), { 'given.yml': 'word: 0' });
    await project.type(`${RUN} -e ${option}`);
    project.repair();
    return project;
  }

  test.each([
    ['{"word":0}', '0', '0'],
    ['{"word":5.10}', '5.10', '5.1'],
    ['{"word":["u1","u2"]}', '["u1","u2"]', '["u1", "u2"]'],
    ['{"word":["u1","u2"]}', '[u1,u2]', '["u1", "u2"]'],
    ['{"word":{"a":1}}', '{"a":1}', '{"a": 1}'],
    ['{"word":null}', 'null', 'null'],
    ['word=0', '0', '"0"'],
    ['word=[a]', '[a]', '"[a]"'],
  ])('stays if %s is given again as %s', async (option, answer, json) => {
    for (const [line, answers] of [[`resume RUN -e word=${answer}`], ['resume RUN', [answer]]]) {
      const resumed = await (await typedRun(option)).type(line, { answers });
      expect(announced(resumed)).toEqual(announcing(json));
      expect(resumed.said).not.toContain('changed since');
    }
  });

  test.each([
    ['{"word":0}', 'word=7', '7'],
    ['{"word":["u1"]}', 'word=[u3]', '["u3"]'],
    ['{"word":true}', 'word=false', 'false'],
    ['word=5.1', 'word=5.10', '"5.10"'],
    ['word=5', '{"word":5}', '"5"'],
    ['@given.yml', 'word=7', '7'],
  ])('stays if %s becomes %s', async (option, correction, json) => {
    const { type } = await typedRun(option);
    expect(announced(await type(`resume RUN -e ${correction}`))).toEqual(announcing(json));
  });

  test('stops a resume that gets text for a list', async () => {
    const { type } = await typedRun('{"word":["u1"]}');
    expect(await type('resume RUN -e word=u1,u2')).toMatchObject({
      exitCode: exit.invalid,
      said: expect.stringContaining('`word` is a list in this run'),
      commands: [],
    });
  });
});

test('the output and the report say that a value was not kept, and mask only a secret', async () => {
  const { type } = await projectWith(playOn('web', [announce('of-{{ kernel }}{{ db_password }}')]));
  const ran = await type(`${RUN} -e kernel=5.14 -e db_password=hunter2`);
  for (const { said } of [ran, await type('report last'), await type('runs show last')]) {
    expect(said).toMatch(/kernel\W+not kept; declare it in \W*params/);
    expect(said).toMatch(/db\W?_password\W+••••••/);
    expect(said).not.toMatch(/5\.14|hunter2/);
  }
});

test.each([
  ['the same file', '-e @given.yml', '-e @given.yml', /there is no run to resume/],
  ['another file', '-e @given.yml', '-e @other.yml', /latest unfinished run/],
  ['the same value', '-e word=one', '-e word=one', /there is no run to resume/],
  ['another value', '-e word=one', '-e word=two', /latest unfinished run/],
])(
  'a later run with %s is compared with an interrupted one, although neither shows its values',
  async (_, first, later, said) => {
    const files = { 'given.yml': 'word: one\n', 'other.yml': 'word: two\n' };
    const { type } = await projectWith(playOn('web', [announce('first'), announce('last-{{ word }}')]), files);
    await type(`${RUN} ${first}`, { stopAfter: /wall first/ });
    expect((await type(`${RUN} ${later}`)).exitCode).toBe(exit.done);
    expect((await type('resume')).said).toMatch(said);
  },
);

test('an input may be a map with any keys', async () => {
  const site = playOn('web', [announce('of-{{ to.toString }}')], 'params: { to: { type: object } }');
  const { type } = await projectWith(site);
  expect(announced(await type(`${RUN} -e {"to":{"toString":"key"}}`))).toEqual(['of-key']);
});
