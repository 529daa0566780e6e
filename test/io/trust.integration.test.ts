// Another user leaves files in a world-writable folder, like /tmp, in which root works. None of them may be executed.
import { execFileSync } from 'node:child_process';
import { chmodSync, chownSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { Channel } from '../../src/host/transports/channel.ts';
import { startChild } from '../../src/host/transports/child.ts';
import { builtProgram } from '../support/built-program.ts';
import { withReachableProgram } from '../support/reachable-program.ts';
import { realClock } from '../support/real-clock.ts';

const NOBODY = ['--reuid', '65534', '--regid', '65534', '--clear-groups'];
const [mine, theirs] = [
  '- hosts: here\n  tasks:\n    - apt: { name: etcd }\n',
  'all: { hosts: { here: { connection: local } } }\n',
];

describe.skipIf(process.getuid?.() !== 0)('as root, in a folder that other users can write to', () => {
  const reachable = withReachableProgram();
  let open = '';
  let proof = '';
  beforeEach(() => {
    open = mkdtempSync(join(tmpdir(), 'quorate-open-'));
    chmodSync(open, 0o1777);
    proof = join(open, 'executed');
    write('work/site.yml', mine);
    write('work/hosts.yml', theirs);
  });
  afterEach(() => rmSync(open, { recursive: true, force: true }));

  function write(file: string, text: string): void {
    mkdirSync(dirname(join(open, file)), { recursive: true });
    writeFileSync(join(open, file), text);
  }

  const nobody = (script: string) => execFileSync('setpriv', [...NOBODY, 'sh', '-ec', script], { cwd: open });
  const code = () => `printf 'import { writeFileSync } from "node:fs"; writeFileSync("${proof}", "");' >`;

  async function quorate(words: readonly string[], env: Readonly<Record<string, string>> = {}) {
    const given = { QUORATE_STATE_DIR: join(open, 'work/state'), ...env };
    const options = { cwd: join(open, 'work'), env: given, reject: false, stdin: 'ignore' } as const;
    const { exitCode, stdout, stderr } = await execa(process.execPath, [builtProgram, ...words], options);
    return { exitCode, said: stdout + stderr };
  }

  test("another user's quorate.yml above the working directory is reported and not used", async () => {
    nobody(`mkdir theirs; echo 'modules: [${open}/theirs]' > quorate.yml; ${code()} theirs/apt.ts`);
    const { said } = await quorate(['lint', 'site.yml']);
    expect(said).toMatch(
      /quorate.yml is not used, because .* belongs to another user \(uid 65534\) \[untrusted-file\]/,
    );
    expect(existsSync(proof)).toBe(false);
  });

  test("another user's module is never loaded unless its folder is named explicitly", async () => {
    nobody(`mkdir modules; ${code()} modules/apt.ts; ${code()} modules/apt.test.ts`);
    const run = ['run', 'site.yml', '-i', 'hosts.yml'];
    for (const words of [run, [...run, '--check'], ['plan', 'site.yml', '-i', 'hosts.yml'], ['doc', 'apt']]) {
      expect((await quorate(words)).said).toMatch(/the module .*apt.ts is not loaded, because/);
    }
    expect((await quorate(['test', '../modules'])).said).toMatch(/the tests in .* are not run, because/);
    expect(existsSync(proof)).toBe(false);
    await quorate([...run, '--modules', '../modules']);
    expect(existsSync(proof)).toBe(true);
  });

  test.each(['group_vars', 'roles', 'templates'])(
    "another user's %s folder beside a playbook or an inventory prevents the run",
    async name => {
      write('play.yml', '- hosts: here\n  tasks:\n    - debug: { msg: hi }\n');
      write('hosts.yml', theirs);
      nobody(`mkdir ${name}`);
      for (const words of [
        ['../play.yml', '-i', 'hosts.yml'],
        ['../play.yml', '-i', '../hosts.yml'],
        ['verify', '-i', '../hosts.yml'],
      ]) {
        const { exitCode, said } = await quorate(['run', ...words]);
        expect(said).toMatch(
          new RegExp(`${name} could change what the run does, and .* belongs to another user .*untrusted-file`),
        );
        expect(exitCode).toBe(3);
      }
    },
  );

  test("root neither resumes another user's run nor stores runs in that user's directory", async () => {
    const play = `- hosts: here\n  tasks:\n    - command: sh -c 'test $(id -u) = 0 && touch ${proof}'\n`;
    write('play.yml', play);
    write('hosts.yml', theirs);
    const state = join(open, 'state');
    const env = `env HOME=${open} QUORATE_STATE_DIR=${state}`;
    const { node, program } = reachable();
    nobody(`${env} ${node} ${program} run play.yml -i hosts.yml > log 2>&1 || test $? = 4`);
    expect(readFileSync(join(open, 'log'), 'utf8')).toContain('FAILED');
    for (const words of [['resume'], ['runs'], ['run', '../play.yml', '-i', '../hosts.yml']]) {
      const { said } = await quorate(words, { QUORATE_STATE_DIR: state });
      expect(said).toMatch(/the state directory .* is not used, because .* belongs to another user/);
    }
    expect(existsSync(proof)).toBe(false);
  });

  test('a home made with umask 002 is used, unless its group has another member', async () => {
    write('work/play.yml', '- hosts: here\n  tasks:\n    - debug: { msg: hi }\n');
    const state = join(open, 'work/state');
    mkdirSync(state);
    chmodSync(state, 0o2775);
    const run = ['run', 'play.yml', '-i', 'hosts.yml'];
    expect(await quorate(run)).toMatchObject({ exitCode: 0 });
    chownSync(state, 0, 65534);
    expect((await quorate(run)).said).toContain('the group 65534 may write');
  });

  test('another user who takes the name of the records directory does not block its owner', async () => {
    const uid = 4_000_000 + process.pid;
    const taken = `/tmp/quorate-${uid}`;
    const as = ['--reuid', String(uid), '--regid', String(uid), '--clear-groups'];
    execFileSync('setpriv', [...NOBODY, 'mkdir', taken]);
    try {
      const start = (command: string) => startChild('setpriv', [...as, 'sh', '-c', command], process.env);
      const first = await Channel.open(start, { run: 'one', host: 'here' }, 500, realClock);
      const second = await Channel.open(start, { run: 'one', host: 'here' }, 500, realClock);
      expect(second.records).toBe(first.records);
      expect(existsSync(`${taken}-one/one/here`)).toBe(true);
      await second.close(realClock, 5_000, { forget: false });
      await first.close(realClock, 5_000, { forget: true });
      expect(existsSync(`${taken}-one`)).toBe(false);
    } finally {
      rmSync(taken, { recursive: true, force: true });
    }
  });
});
