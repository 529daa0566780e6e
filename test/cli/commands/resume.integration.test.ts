// Real processes on this machine that are killed, stopped and resumed, as a user sees them.
import { existsSync } from 'node:fs';
import { appendFile, mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { RECORDS } from '../../host/transports/jobs-cases.ts';
import { builtProgram } from '../../support/built-program.ts';
import { faultsIn } from '../../support/journal-lines.ts';
import { runWithAnswers } from '../../support/run-with-answers.ts';

const SECRET = 'hunter2hunter2';
let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-resume-'));
  await writeFile(join(folder, 'hosts.yml'), 'all:\n  hosts:\n    here: { connection: local }\n');
});
afterEach(() => rm(folder, { recursive: true, force: true }));

function start(...words: string[]) {
  return execa(process.execPath, [builtProgram, ...words], {
    cwd: folder,
    env: { PATH: process.env.PATH, HOME: folder, QUORATE_STATE_DIR: join(folder, 'state') },
    extendEnv: false,
    reject: false,
    stdin: 'ignore',
    timeout: 200_000,
  });
}

async function quorate(...words: string[]) {
  const { exitCode, stdout, stderr } = await start(...words);
  return { exitCode, stdout, stderr };
}

type Send = (signal: NodeJS.Signals) => void;

/** `noticed` resolves when quorate has said that it is stopping. Two signals that arrive before that may count as one. */
type Disturbance = (send: Send, closeOutput: () => void, noticed: Promise<void>) => void;

/** Runs quorate until its output matches `when`, then applies `what` to the process. Returns the whole output. */
async function disturbed(when: RegExp, what: Disturbance, ...words: string[]) {
  const running = start(...words);
  let told = '';
  let done = false;
  const noticed = Promise.withResolvers<void>();
  running.stderr.on('data', (chunk: Buffer) => chunk.includes('Stopping') && noticed.resolve());
  running.stdout.on('data', (chunk: Buffer) => {
    told += chunk.toString();
    if (done || !when.test(told)) return;
    done = true;
    what(
      signal => running.kill(signal),
      () => running.stdout.destroy(),
      noticed.promise,
    );
  });
  const { exitCode, signal } = await running;
  expect(told).toMatch(when);
  return { exitCode, signal, stdout: told };
}

/** The suggested command includes the state directory, because these tests do not use the default one. */
const again = (run: string) => `QUORATE_STATE_DIR=${join(folder, 'state')} quorate resume ${run}`;
const kill = (send: (signal: NodeJS.Signals) => void) => send('SIGKILL');
const playbook = (text: string) => writeFile(join(folder, 'site.yml'), text);
const logged = async () => await readFile(join(folder, 'log'), 'utf8').catch(() => '');
const runs = async (): Promise<{ run: string; outcome: string }[]> =>
  JSON.parse((await quorate('runs', '--json')).stdout);

async function journal() {
  const [run = ''] = await readdir(join(folder, 'state', 'runs'));
  const text = await readFile(join(folder, 'state', 'runs', run, 'journal.jsonl'), 'utf8');
  const lines = text
    .trim()
    .split('\n')
    .map(line => JSON.parse(line));
  expect(faultsIn(lines)).toEqual([]);
  return { run, text, lines };
}

/** Each command takes two seconds, and writes to the log after half a second. */
const ONCE = `
- hosts: all
  params:
    token: { type: string, secret: true }
    who: { type: string, default: nobody }
  tasks:
    - name: count
      command: sh -c 'sleep 0.5; echo {{ item }} >> log; sleep 1.5; echo {{ who }}'
      args: { chdir: "FOLDER" }
      loop: [one, two]
      register: counted
    - name: secretive
      command: { argv: [printf, "%s", "{{ token }}"], repeatable: true }
      register: used
    - name: waits
      pause: { seconds: 1 }
    - name: last
      command: sh -c 'echo last {{ used.stdout | length }} {{ counted.results[0].stdout }} >> FOLDER/log'
`.replace('      args: { chdir: "FOLDER" }\n', '');

const RUN = ['run', 'site.yml', '-i', 'hosts.yml', '-e', `token=${SECRET}`, '-e', 'who=me'];
const once = () => playbook(ONCE.replaceAll('>> log', '>> FOLDER/log').replaceAll('FOLDER', folder));

/** The newest run. Without a terminal, `resume` needs its name. */
const resume = async (...words: string[]) => await quorate('resume', (await runs())[0]?.run ?? '', ...words);

/** A reboot of the host has the same effect. */
const loseRecords = async () => await rm(join(RECORDS, (await journal()).run), { recursive: true, maxRetries: 5 });

describe('the resume of a run that was killed during a command', () => {
  async function killedBy(rest: string, keywords = ''): Promise<void> {
    const script = `echo ran >> log; if [ -e pid ]; then kill -KILL $(cat pid); rm pid; fi; ${rest}`;
    const wait = 'until [ -s pid ]; do sleep 0.1; done';
    const tasks = `{ shell: "${wait}" }, { shell: "${script}", register: it${keywords} }, { debug: var=it.stdout }`;
    await playbook(`- { hosts: all, tasks: [${tasks}] }`);
    const running = start('run', 'site.yml', '-i', 'hosts.yml');
    await writeFile(join(folder, 'pid'), String(running.pid));
    expect((await running).signal).toBe('SIGKILL');
  }

  test.each(['', ', no_log: true'])("takes the command's result from the job record on the host%s", async keywords => {
    await killedBy('echo answer$((6 * 7))', keywords);
    expect(await resume()).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('answer42') });
    expect(await logged()).toBe('ran\n');
    expect(existsSync(join(RECORDS, (await journal()).run))).toBe(false);
  });

  test('fails if the command failed, and only the next resume retries the command', async () => {
    await killedBy('exit 3');
    expect(await resume()).toMatchObject({ exitCode: 4, stdout: expect.stringContaining('ended with status 3') });
    expect(await logged()).toBe('ran\n');
    expect(await resume()).toMatchObject({ exitCode: 4 });
    expect(await logged()).toBe('ran\nran\n');
  });

  test('asks for a decision on an etcd host, because the command may have stopped the member', async () => {
    await writeFile(join(folder, 'hosts.yml'), 'etcd:\n  hosts:\n    here: { ansible_connection: local }\n');
    await killedBy('true');
    const { exitCode, stdout, stderr } = await resume();
    expect({ exitCode, stdout }, stdout + stderr).toEqual({
      exitCode: 6,
      stdout: expect.stringContaining('outcome-unknown'),
    });
  });

  test('reports an unknown outcome if a signal ended the command', async () => {
    await killedBy('kill -KILL $$');
    expect(await resume()).toMatchObject({ exitCode: 6, stdout: expect.stringContaining('outcome-unknown') });
    expect(await resume('--assume-done', 'p0.t1')).not.toMatchObject({ exitCode: 6 });
    expect(await logged()).toBe('ran\n');
  });
});

describe('a non-repeatable task that was interrupted on a host that has lost its job records', () => {
  test('needs a decision, which can be given on the command line and is recorded', async () => {
    await once();
    // The command is still running on the host: it has written to the log, but has not ended.
    const midway = (send: (signal: NodeJS.Signals) => void) => {
      const look = setInterval(async () => {
        if (!(await logged()).includes('two')) return;
        clearInterval(look);
        send('SIGKILL');
      }, 20);
    };
    await disturbed(/changing[\s\S]*changing[^\n]*\n[^\n]*echo \{\{ item/, midway, ...RUN);
    await loseRecords();
    const [{ run, outcome } = { run: '', outcome: '' }] = await runs();
    expect(outcome).toBe('unfinished');

    expect(await resume()).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining(`${run} -e 'token=…'`),
    });
    expect(await resume('-e', 'who=you', '-e', `token=${SECRET}`)).toMatchObject({
      exitCode: 6,
      stderr: expect.stringMatching(/began: -e who\n.*\[plan-changed\]\n.* -e 'token=…' -e who=you --accept-changes$/s),
    });

    const refused = await resume('-e', `token=${SECRET}`);
    expect(refused.exitCode).toBe(6);
    expect(refused.stdout).toContain('interrupted, outcome unknown: count (two), here');
    expect(refused.stdout).toMatch(
      /“count \(two\)” on here must run only once; it was started at \S+Z, and its outcome is unknown/,
    );
    expect(refused.stdout).toContain(
      `If it was:\n  ${again(run)} -e 'token=…' --assume-done p0.t0\nIf it was not:\n  ${again(run)} -e 'token=…' --repeat p0.t0`,
    );
    expect(await logged()).toBe('one\ntwo\n');

    const dead = await disturbed(/task +waits/, kill, 'resume', run, '-e', `token=${SECRET}`, '--assume-done', 'count');
    expect(dead.stdout).toContain('decided     here: count (two) was completed and will not run again (--assume-done)');
    const last = await quorate('resume', run, '-e', `token=${SECRET}`);
    expect(last.stdout).toContain('earlier     here: secretive (changed)');
    expect(last.exitCode).toBe(0);
    expect(await logged()).toBe(`one\ntwo\nlast ${SECRET.length} me\n`);
    expect((await runs())[0]).toMatchObject({ run, outcome: 'done' });
    expect((await journal()).text).not.toContain(SECRET);
  });

  test('runs again with --repeat, but not if --repeat names another task', async () => {
    await once();
    await disturbed(/echo \{\{ item/, kill, ...RUN);
    await loseRecords();
    expect(await resume('-e', `token=${SECRET}`, '--repeat', 'other')).toMatchObject({ exitCode: 6 });
    expect(await resume('-e', `token=${SECRET}`, '--repeat', 'p0.t0')).toMatchObject({ exitCode: 0 });
    expect((await logged()).replace(/^one\none\n/, 'one\n')).toBe(`one\ntwo\nlast ${SECRET.length} me\n`);
  });
});

describe('stopping a run', () => {
  test('with one Ctrl-C finishes the current task, and the resume continues after it', async () => {
    await once();
    const stopped = await disturbed(/echo \{\{ item/, send => send('SIGINT'), ...RUN);
    expect(stopped.exitCode).toBe(130);
    const { run } = await journal();
    expect(stopped.stdout).toContain(`To continue the run:\n  ${again(run)} -e 'token=…'\n`);
    expect(await logged()).toBe('one\n');
    expect((await runs())[0]?.outcome).toBe('interrupted');
    expect(await resume('-e', `token=${SECRET}`)).toMatchObject({ exitCode: 0 });
    expect(await logged()).toBe(`one\ntwo\nlast ${SECRET.length} me\n`);
  });

  test.each<[string, Disturbance]>([
    [
      'one or more hang-ups of its terminal',
      async (send, _, noticed) => {
        send('SIGHUP');
        await noticed;
        send('SIGHUP');
      },
    ],
    // quorate notices the closed pipe at its next write.
    ['a closed output pipe', (_, closeOutput) => closeOutput()],
  ])('by %s acts like one Ctrl-C', async (_, disturbance) => {
    await once();
    expect(await disturbed(/echo \{\{ item/, disturbance, ...RUN)).toMatchObject({ exitCode: 130 });
    expect(await logged()).toMatch(/^one\n(?:two\n)?$/);
    expect((await runs())[0]?.outcome).toBe('interrupted');
    expect(await resume('-e', `token=${SECRET}`)).toMatchObject({ exitCode: 0 });
    expect(await logged()).toBe(`one\ntwo\nlast ${SECRET.length} me\n`);
  });

  test('with two Ctrl-C kills the job, and the resume asks about its unknown outcome', async () => {
    await playbook('- hosts: all\n  tasks:\n    - { name: endless, shell: echo began >> log; sleep 600 }\n');
    const twice: Disturbance = async (send, _, noticed) => {
      await expect.poll(logged, { timeout: 120_000 }).toBe('began\n');
      send('SIGINT');
      await noticed;
      send('SIGINT');
    };
    const stopped = await disturbed(/echo began/, twice, 'run', 'site.yml', '-i', 'hosts.yml');
    expect(stopped.exitCode).toBe(130);
    expect(stopped.stdout).toContain('outcome unknown  endless, here');
    const asked = await resume();
    expect(asked).toMatchObject({ exitCode: 6, stdout: expect.stringContaining('outcome-unknown') });
  });
});

test('a resume retries only the failed task, and shows an edit of it', async () => {
  const text = (then: string) =>
    `- hosts: all\n  tasks:\n    - command: sh -c 'echo first >> ${folder}/log'\n    - name: then\n      command: ${then}\n`;
  await playbook(text('test -e /nowhere'));
  const failed = await quorate('run', 'site.yml', '-i', 'hosts.yml');
  expect(failed).toMatchObject({
    exitCode: 4,
    stdout: expect.stringMatching(/continue the run:\n {2}\S+ quorate resume \S+-site-\w+\n/),
  });
  expect(await resume()).toMatchObject({
    exitCode: 4,
    stdout: expect.stringContaining('not completed, will run again: then, here'),
  });

  await playbook(text(`sh -c 'echo then >> ${folder}/log'`));
  const changed = await resume();
  expect(changed.exitCode).toBe(0);
  expect(changed.stderr).toContain(
    `-      command: test -e /nowhere\n+      command: sh -c 'echo then >> ${folder}/log'`,
  );
  expect(await logged()).toBe('first\nthen\n');
  expect(await quorate('resume')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('not-resumable') });
});

test('`resume` without a run name needs a terminal to confirm the newest unfinished run', async () => {
  await playbook('- hosts: all\n  tasks:\n    - name: then\n      command: test -e there\n');
  await quorate('run', 'site.yml', '-i', 'hosts.yml');
  const [{ run } = { run: '' }] = await runs();
  const refused = await quorate('resume');
  expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(again(run)) });

  const question = /^Resume it\? Type yes or no: $/;
  const no = await runWithAnswers(folder, ['resume'], [[question, 'no\n']]);
  expect(no.shown).toMatch(
    new RegExp(`unfinished run:\\n {4}${run}: site\\.yml\\n {4}begun .* by \\S+ on \\S+, failed\\n`),
  );
  expect(no).toMatchObject({ exitCode: 130, shown: expect.stringMatching(/Nothing was changed\.\n$/) });

  await writeFile(join(folder, 'there'), '');
  expect(await runWithAnswers(folder, ['resume'], [[question, 'yes\n']])).toMatchObject({ exitCode: 0 });
});

test('`resume` reports changed hosts, a run that is still active, and a damaged journal', async () => {
  await playbook('- hosts: all\n  tasks:\n    - pause: { seconds: 100 }\n');
  const going = start('run', 'site.yml', '-i', 'hosts.yml');
  while ((await runs())[0]?.outcome !== 'running') await new Promise(resolve => setTimeout(resolve, 50));
  const [{ run } = { run: '' }] = await runs();
  expect(await quorate('resume', run)).toMatchObject({ exitCode: 7, stderr: expect.stringContaining(run) });
  expect(await resume()).toMatchObject({ exitCode: 7, stderr: expect.stringContaining(run) });
  going.kill('SIGKILL');
  await going;

  await writeFile(join(folder, 'hosts.yml'), 'all:\n  hosts:\n    here: { connection: local, vars: { a: 1 } }\n');
  const changed = await resume();
  expect(changed).toMatchObject({
    exitCode: 0,
    stderr: 'quorate: changed since the run began: hosts.yml',
  });

  const [{ run: newest } = { run: '' }] = await runs();
  const path = join(folder, 'state', 'runs', newest, 'journal.jsonl');
  const lines = (await readFile(path, 'utf8')).split('\n');
  await writeFile(path, [lines[0], '{"type":', ...lines.slice(2)].join('\n'));
  expect(await quorate('resume', newest)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(':2 is damaged'),
  });
});

test('`runs` lists, shows and prunes runs, and prunes unfinished ones only with --unfinished', async () => {
  await playbook(`- hosts: all\n  tasks:\n    - name: count\n      command: sh -c 'echo x >> ${folder}/log'\n`);
  expect((await quorate('runs')).stdout).toContain('there are no runs in');
  await quorate('run', 'site.yml', '-i', 'hosts.yml');
  await playbook('- hosts: all\n  tasks:\n    - fail: { msg: no }\n');
  await quorate('run', 'site.yml', '-i', 'hosts.yml');
  const [failed, done] = await runs();
  expect([failed?.outcome, done?.outcome]).toEqual(['failed', 'done']);
  expect((await quorate('runs')).stdout).toMatch(
    /^RUN +BEGUN \(UTC\) +TOOK +WHO +OUTCOME +NODES\n\S+-site-\w+ .* failed +here\n\S+ .* done +here$/,
  );
  const shown = await quorate('runs', 'show', done?.run ?? '');
  expect(shown.stdout).toMatch(/outcome +done\n\n\d\d:\d\d:\d\d +changed +\S+ +count, here\n +sh -c 'echo x/);
  const { steps } = JSON.parse((await quorate('runs', 'show', failed?.run ?? '', '--json')).stdout);
  expect(steps).toMatchObject([{ status: 'failed', error: { code: 'condition-not-met' } }]);
  expect(await quorate('runs', 'show', 'none')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('there is no journal of run none'),
  });

  expect((await quorate('runs', 'prune', '--older-than', '1')).stdout).toBe('deleted 0 runs');
  expect((await quorate('runs', 'prune', '--keep', '1')).stdout).toBe(`${done?.run}\ndeleted 1 run`);
  await quorate('runs', 'prune', '--keep', '0');
  expect((await runs()).map(({ run }) => run)).toEqual([failed?.run]);
  await quorate('runs', 'prune', '--keep', '0', '--unfinished');
  expect(await runs()).toEqual([]);
});

test('a run does not start if the state directory cannot be written, and names that directory', async () => {
  await playbook('- hosts: here\n  tasks:\n    - shell: echo done >> log\n');
  await writeFile(join(folder, 'state'), 'a file, so that no directory can be made in its place');
  const { exitCode, stderr } = await quorate('run', 'site.yml', '-i', 'hosts.yml');
  expect(stderr).toMatch(
    /^quorate: the run cannot be recorded in \S+\/state, so nothing was started: E[^\n]+\n {2}→ set QUORATE_STATE_DIR to a directory that you can write to$/,
  );
  expect(exitCode).toBe(4);
  expect(await logged()).toBe('');
});

test('inputs from a pipe are read only once, and a resume asks for them instead of waiting for more', async () => {
  await playbook(`
- hosts: here
  tasks:
    - shell: test -e ${folder}/ok && echo {{ word }} >> ${folder}/log
`);
  await execa('mkfifo', ['inputs'], { cwd: folder });
  const running = start('run', 'site.yml', '-i', 'hosts.yml', '-e', '@inputs');
  await writeFile(join(folder, 'inputs'), 'word: piped');
  expect((await running).exitCode).toBe(4);
  await writeFile(join(folder, 'ok'), '');
  expect(await start('resume', 'last')).toMatchObject({ exitCode: 3, stderr: expect.stringContaining("-e 'word=…'") });
  expect((await start('resume', 'last', '-e', 'word=piped')).exitCode).toBe(0);
  expect(await logged()).toBe('piped\n');
});

test('a new run names the pending handlers of an earlier one, until a resume has run them', async () => {
  await playbook(`
- hosts: here
  tasks:
    - copy: { dest: ${folder}/monitor.conf, content: "interval: 10\\n" }
      notify: restart the monitor
    - command: test -e ${folder}/ok
  handlers:
    - name: restart the monitor
      command: sh -c 'echo restarted >> ${folder}/log'
`);
  const runAgain = () => quorate('run', 'site.yml', '-i', 'hosts.yml');
  const first = await runAgain();
  expect([first.exitCode, first.stderr]).toEqual([4, '']);
  const [{ run } = { run: '' }] = await runs();
  await writeFile(join(folder, 'ok'), '');
  const second = await runAgain();
  expect([second.exitCode, await logged()]).toEqual([0, '']);
  expect(second.stdout.split('\n').slice(-2)).toEqual([
    'An earlier run still owes the handler “restart the monitor” on here. To run only that, and end that run:',
    `  ${again(run)} --from handlers`,
  ]);
  expect((await quorate('resume', run, '--from', 'handlers')).exitCode).toBe(0);
  expect(await logged()).toBe('restarted\n');
  expect((await runAgain()).stdout).not.toContain('An earlier run');
});

test("a suspended process keeps its run's lock, even if it has not renewed it for a long time", async () => {
  await playbook(`
- hosts: all
  tasks:
    - command: sh -c 'echo began >> ${folder}/log; while [ ! -e ${folder}/go ]; do sleep 0.1; done'
    - command: sh -c 'echo ended >> ${folder}/log'
`);
  const running = start('run', 'site.yml', '-i', 'hosts.yml');
  while (!(await logged()).includes('began')) await new Promise(resolve => setTimeout(resolve, 20));
  running.kill('SIGSTOP');
  const [run = ''] = await readdir(join(folder, 'state', 'runs'));
  // Nobody has renewed its lock for an hour.
  await utimes(join(folder, 'state', 'runs', run, 'lock'), new Date(), new Date(Date.now() - 3_600_000));
  expect((await runs())[0]?.outcome).toBe('running');
  const refused = await quorate('resume', run, '--yes');
  expect(refused.exitCode).toBe(7);
  expect(refused.stderr).toContain(`another run holds the lock: ${run}`);
  expect(refused.stderr).toContain(
    `its process is suspended; to continue it: kill -CONT ${running.pid}; to end it: kill -KILL ${running.pid}`,
  );
  running.kill('SIGCONT');
  await writeFile(join(folder, 'go'), '');
  expect((await running).exitCode).toBe(0);
  expect(await logged()).toBe('began\nended\n');
  // Checks that no other process has written to the journal.
  await journal();
});

test("a resume waits for a run's lock from before a reboot to expire", async () => {
  await playbook('- hosts: here\n  tasks:\n    - name: waits\n      pause: { seconds: 2 }\n');
  await disturbed(/task +waits/, kill, 'run', 'site.yml', '-i', 'hosts.yml');
  const [{ run } = { run: '' }] = await runs();
  const held = join(folder, 'state', 'runs', run);
  const holder = JSON.parse(await readFile(join(held, 'holder'), 'utf8'));
  const [, ...others] = holder.process.split(':');
  await writeFile(join(held, 'holder'), JSON.stringify({ ...holder, process: ['another-boot', ...others].join(':') }));
  const renewedAtMs = Date.now();
  await utimes(join(held, 'lock'), new Date(renewedAtMs), new Date(renewedAtMs));
  expect(await quorate('resume', run)).toMatchObject({ exitCode: 0 });
  const resumedPlay = (await journal()).lines.findLast(({ type }) => type === 'play-started');
  // A lock stays valid for 10 s. A busy machine can only make the resume later.
  expect(resumedPlay.atMs).toBeGreaterThanOrEqual(renewedAtMs + 10_000);
});

test('the next run removes the job records of a killed run once its lock is stale', async () => {
  await writeFile(join(folder, 'look.yml'), '- hosts: here\n  tasks:\n    - stat: { path: / }\n');
  await playbook('- hosts: here\n  tasks:\n    - stat: { path: / }\n    - name: waits\n      pause: { seconds: 2 }\n');
  await disturbed(/task +waits/, kill, 'run', 'site.yml', '-i', 'hosts.yml');
  const [{ run } = { run: '' }] = await runs();
  const look = () => quorate('run', 'look.yml', '-i', 'hosts.yml');
  const lock = join(folder, 'state', 'runs', run, 'lock');
  // Its lock has not expired, however long the next run takes to start.
  await utimes(lock, new Date(), new Date(Date.now() + 600_000));
  expect(await look()).toMatchObject({ exitCode: 0 });
  expect(existsSync(join(RECORDS, run))).toBe(true);
  // Nobody has renewed its lock for a minute.
  await utimes(lock, new Date(), new Date(Date.now() - 60_000));
  expect(await look()).toMatchObject({ exitCode: 0 });
  expect(existsSync(join(RECORDS, run))).toBe(false);
  expect(await quorate('resume', run)).toMatchObject({ exitCode: 0 });
});

test('a run whose lock is deleted warns about it, and still finishes', async () => {
  await playbook('- hosts: here\n  tasks:\n    - name: waits\n      pause: { seconds: 7 }\n');
  const held = join(folder, 'state', 'runs');
  const takeAway = async () => {
    const [run = ''] = await readdir(held);
    await rm(join(held, run, 'lock'), { recursive: true });
  };
  const running = start('run', 'site.yml', '-i', 'hosts.yml');
  running.stdout.once('data', () => void takeAway());
  const { exitCode, stderr } = await running;
  expect(stderr).toMatch(
    /^quorate: the lock \S+\/lock can no longer be renewed, so another run might take it: ENOENT[^\n]+$/,
  );
  expect(exitCode).toBe(0);
});

describe('a host that only the killed process has used', () => {
  async function killedAfterFirstHost(): Promise<string> {
    await appendFile(join(folder, 'hosts.yml'), '    first: { connection: local }\n');
    await playbook(`
- hosts: first
  tasks:
    - command: echo done
- hosts: here
  tasks:
    - name: Announce the wait
      ping:
    - wait_for: { path: ${folder}/go }
`);
    await disturbed(/Announce the wait/, kill, 'run', 'site.yml', '-i', 'hosts.yml');
    await writeFile(join(folder, 'go'), '');
    const { run } = await journal();
    expect(await readdir(join(RECORDS, run))).toContain('first');
    return run;
  }

  test('has no records once the run is complete', async () => {
    const run = await killedAfterFirstHost();
    expect(await resume()).toMatchObject({ exitCode: 0 });
    expect(existsSync(join(RECORDS, run))).toBe(false);
    expect(await readdir(join(folder, 'state', 'runs', run))).toEqual(['holder', 'journal.jsonl']);
  });

  test('does not fail the resume if it refuses the connection', async () => {
    const run = await killedAfterFirstHost();
    await rm(join(RECORDS, run, 'first'), { recursive: true, maxRetries: 5 });
    await writeFile(join(RECORDS, run, 'first'), 'a file in the place of the records');
    expect(await resume()).toMatchObject({ exitCode: 0, stderr: '' });
    await loseRecords();
  });
});
