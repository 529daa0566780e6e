// A person at a real pseudo-terminal, with the keys and pipes that people use. The host's systemctl is a script.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { type Site, site } from '../support/cli.ts';
import { projectRoot } from '../support/lab.ts';

/** A stop takes until the test creates the file `go`. */
const SYSTEMCTL = `#!/bin/sh
if [ "$1" != show ]; then
  touch begun; until [ -e go ] || [ ! -e begun ]; do sleep 0.05; done; touch stopped; exit
fi
state=active; [ -e stopped ] && state=inactive
printf 'LoadState=loaded\\nActiveState=%s\\nSubState=running\\nUnitFileState=enabled\\nInvocationID=a\\nId=etcd.service\\n' $state
`;
const PLAY = `- hosts: localhost
  tasks:
    - name: Stop etcd
      systemd_service: { name: etcd, state: stopped }
    - pause: { prompt: Is the rack ready }
      when: ticket == 'ask'
    - command: touch finished
`;
const RUN = 'quorate run play.yml -i hosts.yml --allow unseen -e ticket=CHG-7';
const QUESTION = /Go ahead with (this step|these \d steps)\? Type yes or no:/;
const PATIENCE = { timeout: 120_000 };

let here: Site;
beforeEach(async () => {
  const hosts = 'here:\n  hosts:\n    localhost:\n      connection: local\n';
  here = await site({ 'bin/systemctl': SYSTEMCTL, 'hosts.yml': hosts, 'play.yml': PLAY });
  await chmod(join(here.folder, 'bin/systemctl'), 0o755);
  return () => here.remove();
});

const exists = file => existsSync(join(here.folder, file));
const untilChangeBegins = () => expect.poll(() => exists('begun'), PATIENCE).toBe(true);
const finishChange = () => here.write('go', '');

async function outcomeOfRun() {
  const outcome = async () => JSON.parse((await here.quorate('runs', '--json')).stdout)[0].outcome;
  await expect.poll(outcome, PATIENCE).not.toBe('running');
  return await outcome();
}

/** Types a line into a shell at a new terminal. */
function atTerminal(line) {
  const PATH = [join(here.folder, 'bin'), join(projectRoot, 'bin'), process.env.PATH].join(':');
  const env = {
    ...process.env,
    PATH,
    SHELL: '/bin/bash',
    NO_COLOR: '1',
    QUORATE_STATE_DIR: join(here.folder, 'state'),
  };
  const words = ['--quiet', '--return', '--flush', '--command', `stty columns 80 rows 24; ${line}`, '/dev/null'];
  const child = spawn('script', words, { cwd: here.folder, env });
  const exitCode = once(child, 'close').then(([code]) => code);
  let shown = '';
  child.stdout.on('data', chunk => {
    shown += String(chunk).replaceAll('\r', '');
  });
  const sees = text => expect.poll(() => shown, PATIENCE).toMatch(text);
  const press = keys => child.stdin.write(keys);
  const hangUp = async () => {
    child.kill('SIGKILL');
    await exitCode;
  };
  onTestFinished(hangUp);
  return {
    screen: () => shown,
    sees,
    press,
    hangUp,
    exitCode,
    answer: word => sees(QUESTION).then(() => press(`${word}\n`)),
  };
}

test('the answer to a pause decides about a guarded task', async () => {
  await finishChange();
  const tasks = [
    { pause: { prompt: 'Type stop' }, register: 'answer' },
    { systemd_service: { name: 'etcd', state: 'stopped' }, when: "answer.user_input == 'stop'" },
  ];
  await here.write('play.yml', JSON.stringify([{ hosts: 'localhost', tasks }]));
  const person = atTerminal('quorate run play.yml -i hosts.yml --allow unseen --yes');
  await person.sees('Type stop');
  person.press('stop\n');
  expect(await person.exitCode).toBe(0);
  expect(exists('stopped')).toBe(true);
});

test('the answer to a pause with `echo: false` reaches the tasks, and is neither shown nor stored', async () => {
  const tasks = [
    { pause: { prompt: 'Token', echo: false }, register: 'answer' },
    { copy: { dest: join(here.folder, 'token'), content: '{{ answer.user_input }}' } },
    { debug: { msg: 'typed {{ answer.user_input }} {{ answer.user_input | b64encode }}' } },
    { command: 'false' },
  ];
  await here.write('play.yml', JSON.stringify([{ hosts: 'localhost', tasks }]));
  const person = atTerminal('quorate run play.yml -i hosts.yml --yes -vv');
  await person.sees('Token (the answer is hidden):');
  person.press('s3cret-of-the-day\n');
  expect(await person.exitCode).toBe(4);
  await person.sees('typed •••••• ••••••');
  expect(person.screen()).not.toContain('s3cret');
  const { stdout } = await execa('grep', ['-rl', 's3cret', '.'], { cwd: here.folder });
  expect(stdout).toBe('./token');
});

describe('the confirmation prompt', () => {
  test('a declined run is resumed only by its name', async () => {
    await finishChange();
    await atTerminal(RUN).answer('no');
    expect(await outcomeOfRun()).toBe('interrupted');
    const unnamed = await here.quorate('resume', '--yes', '--allow', 'unseen');
    expect(unnamed).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/only by its name.*ticket = \(not kept/s),
    });
    expect(exists('begun')).toBe(false);
    expect(await atTerminal('quorate resume last -e ticket=CHG-7 --yes --allow unseen').exitCode).toBe(0);
  });

  test.each(['| tee log', '> log 2>&1'])(
    'with %s, the plan and the prompt still appear on the terminal',
    async output => {
      await finishChange();
      const person = atTerminal(`${RUN} ${output}`);
      await person.answer('yes');
      await person.sees(/\n1\. +Stop etcd .*the run goes on even if this terminal is closed/s);
      expect(await outcomeOfRun()).toBe('done');
    },
  );

  test.each([`${RUN} < /dev/null`, `set -m; ${RUN} > log & wait $!`])(
    '%s is refused instead of waiting for an answer',
    async line => {
      expect(await atTerminal(line).exitCode).toBe(6);
    },
  );

  test('if sudo has put a piped run into the background, the error advises moving the pipe inside sudo', async () => {
    await atTerminal(`set -m; SUDO_USER=admin ${RUN} | cat & wait`).sees('Put the pipe inside sudo');
  });
});

test.each(['', '| tee log'])('the first Ctrl-C is answered at once, and the summary arrives %s', async output => {
  const person = atTerminal(`trap : INT; ${RUN} --yes ${output}; quorate resume`);
  await untilChangeBegins();
  person.press('\u0003');
  await person.sees('Stopping once this is done: Stop etcd');
  await finishChange();
  await person.sees(/Interrupted after .*quorate resume \d+/s);
  await person.sees(/The latest unfinished run:.*ticket = \(not kept.*Resume it\?/s);
  expect([exists('stopped'), exists('finished')]).toEqual([true, false]);
});

test.each([
  { what: 'a confirmed run', line: RUN, outcome: 'done' },
  { what: 'a confirmed run through tee', line: `${RUN} | tee log`, outcome: 'done' },
  { what: 'a run under nohup', line: `nohup ${RUN} --yes | cat`, outcome: 'done' },
  { what: 'a run with --yes', line: `${RUN} --yes`, outcome: 'interrupted' },
  { what: 'a confirmed run with a further question', line: `${RUN} -e ticket=ask`, outcome: 'interrupted' },
])('after a hang-up, $what ends as $outcome', async ({ line, outcome }) => {
  const person = atTerminal(line);
  if (!line.includes('--yes')) await person.answer('yes');
  await untilChangeBegins();
  await person.hangUp();
  await finishChange();
  expect(await outcomeOfRun()).toBe(outcome);
  expect(exists('finished')).toBe(outcome === 'done');
});

test.each(['', '--json', '| cat'])(
  'a run ends while nobody reads its terminal, and no line is lost %s',
  async output => {
    // This is more text than a pipe holds.
    const report = `    - debug: { msg: "report {{ item }} {{ 'word ' * 400 }}" }\n      loop: "{{ range(60) | list }}"\n`;
    await here.write('play.yml', PLAY + report);
    const person = atTerminal(`${RUN} --yes ${output}`);
    await untilChangeBegins();
    // Like a connection that has dropped, Ctrl-S stops the output without a hang-up.
    person.press('\u0013');
    await finishChange();
    expect(await outcomeOfRun()).toBe('done');
    person.press('\u0011');
    expect(await person.exitCode).toBe(0);
    for (let item = 0; item < 60; item += 1) await person.sees(`report ${item} word`);
  },
);

test('a second person learns where the run is, follows it, and stops it as advised', async () => {
  atTerminal(`${RUN} --yes`);
  await untilChangeBegins();
  const { exitCode, stderr } = await here.quorate(...RUN.split(' ').slice(1));
  expect(exitCode).toBe(7);
  expect(stderr).toContain('it has reached step 1 of 2, and is at: Stop etcd');
  const follower = atTerminal(/to follow it: (.*)/.exec(stderr)[1]);
  await follower.sees(/Step 1 of 2.*the run goes on/s);
  expect(await atTerminal(/to stop it.*: (.*)/.exec(stderr)[1]).exitCode).toBe(0);
  await finishChange();
  await follower.sees('Interrupted after');
  expect(await follower.exitCode).toBe(130);
});
