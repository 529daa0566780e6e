// A password that has changed in its store must not reach only the remaining tasks.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { announce, announced, GATE, playOn, printedOptions, printedResumes, projectWith, RUN } from './project.ts';

const OF_STORE = "lookup('pipe', 'cat store')";
const CLIENT = announce('client-{{ word }}');
const SERVER = announce('server-{{ word }}');
const env = { PATH: process.env.PATH };

const playbookOf = (tasks: readonly string[], lookup = OF_STORE): string =>
  playOn('web', tasks, `vars: { word: "{{ ${lookup} }}" }`);

/** Lets a run fail at its gate, repairs that, and changes the store. */
async function failedRun(tasks: readonly string[], lookup = OF_STORE, files = {}) {
  const project = await projectWith(playbookOf(tasks, lookup), { store: 'old', ...files });
  const type = (line: string, typing = {}) => project.type(line, { env, ...typing });
  const { exitCode, said } = await type(RUN);
  expect(exitCode, said).toBe(exit.failed);
  project.repair();
  await project.write('store', 'new');
  return { ...project, type };
}

test('a resume asks before any change, and both answers do what they say', async () => {
  const tasks = [CLIENT, GATE, announce('stop'), SERVER];
  const answers = [
    ['client-new', 'stop', 'server-new'],
    ['stop', 'server-new'],
  ];
  for (const [choice, words] of answers.entries()) {
    const { type } = await failedRun(tasks);
    const asked = await type('resume RUN --yes');
    expect([asked.exitCode, announced(asked)]).toEqual([exit.refused, []]);
    expect(asked.said).toContain(`the value of ${OF_STORE} has changed`);
    expect(printedOptions(asked)).toEqual(['--from p0.t0', '--accept-changes']);
    const resumed = await type(printedResumes(asked)[choice]);
    expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, words]);
  }
});

test.each([
  ['a template', '{ template: { src: server.j2, dest: /etc/server } }'],
  ['a hidden task', announce('server-{{ word }}', 'no_log: true')],
  ['an environment', announce('server', 'environment: { WORD: "{{ word }}" }')],
  ['a loop', announce('server-{{ item }}-{{ word }}', 'loop: [a, b]')],
  ['a fact', '{ set_fact: { copied: "{{ word }}" } }'],
  ['a condition', announce('server', `when: "word == 'old'"`)],
  [
    'a task that only the run can foresee',
    `${announce('ask', 'register: r')}, ${announce('server-{{ word }}', 'when: r.rc == 0')}`,
  ],
])('it also asks if the new value would reach %s', async (_, task) => {
  const { type } = await failedRun([CLIENT, GATE, task], OF_STORE, { 'server.j2': '{{ word }}' });
  const asked = await type('resume RUN');
  expect(printedOptions(asked)).toEqual(['--from p0.t0', '--accept-changes']);
  expect(asked.commands.join()).not.toContain('server');
});

test('it asks if a URL has another content', async () => {
  const counter = `let count = 0; require('node:http').createServer((_, response) => response.end(String(count++)))
    .listen(0, '127.0.0.1', function () { console.log(this.address().port); });`;
  const server = spawn(process.execPath, ['--eval', counter]);
  onTestFinished(() => void server.kill());
  const [port] = await once(server.stdout, 'data');
  const { type } = await failedRun([CLIENT, GATE, SERVER], `lookup('url', 'http://127.0.0.1:${Number(port)}/')`);
  expect((await type('resume RUN')).exitCode).toBe(exit.refused);
});

test('accepting an edit does not also accept a value that nobody has been told of', async () => {
  const { type, write } = await failedRun([announce('old'), CLIENT, GATE, SERVER]);
  await write('site.yml', playbookOf([announce('edited'), CLIENT, GATE, SERVER]));
  const asked = await type('resume RUN --accept-changes');
  expect([asked.exitCode, announced(asked)]).toEqual([exit.refused, []]);
  expect(announced(await type(printedResumes(asked)[1]))).toEqual(['server-new']);
});

test('a value that was accepted is not asked about again, but the next one is', async () => {
  const { type, write } = await failedRun([
    CLIENT,
    GATE,
    SERVER,
    announce('proxy-{{ word }}'),
    announce('last-{{ word }}'),
  ]);
  await type('resume RUN --accept-changes', { stopAfter: /wall server/ });
  expect(announced(await type('resume RUN', { stopAfter: /wall proxy/ }))).toEqual(['proxy-new']);
  await write('store', 'newer');
  expect((await type('resume RUN')).exitCode).toBe(exit.refused);
});

test.each([
  ['only completed tasks have used it', [CLIENT, GATE, announce('last')], ['last']],
  ['only remaining tasks use it', [announce('first'), GATE, SERVER], ['server-new']],
  ['a fact has kept it', ['{ set_fact: { kept: "{{ word }}" } }', GATE, announce('to-{{ kept }}')], ['to-old']],
  ['only a message shows it', [CLIENT, GATE, '{ debug: { var: word } }', announce('last')], ['last']],
  ['its task is skipped', [CLIENT, GATE, announce('to-{{ word }}', 'when: false')], []],
  ['a task has only waited for it', [announce('wait', 'until: word | length > 0'), GATE, SERVER], ['server-new']],
])('another value stops nothing if %s', async (_, tasks, words) => {
  const { type } = await failedRun(tasks);
  const resumed = await type('resume RUN');
  expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, words]);
});

test('the same value stops nothing, and a command that only a remaining task has runs once', async () => {
  const { type, write, folder } = await failedRun([
    CLIENT,
    GATE,
    SERVER,
    announce("to-{{ lookup('pipe', 'echo x | tee -a calls') }}"),
  ]);
  await write('store', 'old');
  expect(announced(await type('resume RUN'))).toEqual(['server-old', 'to-x']);
  expect(readFileSync(join(folder, 'calls'), 'utf8')).toBe('x\n');
});
