// `npm start` for a user without root, in a copy of the built checkout: etcd as local processes. It needs no practice cluster.
import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { homeWithCheckout, optionsIn, scripts } from '../support/checkout.ts';

const NOBODY = 65_534;
const isRoot = process.getuid?.() === 0;

describe.runIf(existsSync('/usr/bin/apt-get'))('without root', () => {
  let home = '';
  const folder = (): string => join(home, `quorate-demo-${isRoot ? NOBODY : process.getuid?.()}`);
  const asUser = (command: string, ...words: string[]) =>
    execa(command, words, { ...optionsIn(home), ...(isRoot && { uid: NOBODY, gid: NOBODY }) });
  const quorate = (...words: string[]) => asUser('bin/quorate', ...words, '-i', join(folder(), 'inventory'));
  const status = async () => JSON.parse((await quorate('status', '--json')).stdout);
  const memberNames = async () => (await status()).members.map(({ name }: { name: string }) => name).sort();

  beforeAll(async () => {
    home = await homeWithCheckout();
    if (isRoot) await execa('chown', ['-R', `${NOBODY}:${NOBODY}`, home]);
  });

  afterAll(async () => {
    await asUser('bin/quorate', 'demo', '--down');
    await rm(home, { recursive: true, force: true });
  });

  test('npm start explains its fallback in one line, and turns one member into three while a client writes', async () => {
    const { exitCode, all } = await asUser('sh', '-c', scripts.start);
    expect(exitCode, all).toBe(0);
    expect(all).toMatch(/^demo: the practice cluster needs root.*; running etcd as local processes instead$/m);
    expect(all).toContain('none of them lost');
    expect(all.split('\n').length).toBeLessThan(80);
    expect(await memberNames()).toEqual(['node001', 'node002', 'node003']);
  });

  test("the plan shows a new member's settings as a diff", async () => {
    const { exitCode, all } = await quorate('plan', 'migrate-member', '-e', 'from=node003', '-e', 'to=node004');
    expect(exitCode, all).toBe(0);
    expect(all).toMatch(/- ETCD_NAME=node001\n(.*\n)*\s*\+ ETCD_NAME=node004\n/);
    expect(existsSync(join(folder(), 'node004/etcd.env'))).toBe(false);
  });

  test("a user's playbook calls a shipped procedure, is killed, and is resumed", async () => {
    const playbook = join(home, 'move.yml');
    const inputs = '{ from: node003, to: node004, stable_for: 1 }';
    await writeFile(
      playbook,
      `- hosts: headnode\n  tasks:\n    - include_procedure: migrate-member\n      inputs: ${inputs}\n`,
    );
    const run = quorate('run', playbook, '--yes', '--json');
    for await (const line of run.iterable({ from: 'stdout' }))
      if (/"type":"changing".*Promote node004/.test(line)) run.kill('SIGKILL');
    expect((await run).signal, (await run).all).toBe('SIGKILL');
    const resumed = await asUser('bin/quorate', 'resume', 'last', '--yes');
    expect(resumed.exitCode, resumed.all).toBe(0);
    expect(await memberNames()).toEqual(['node001', 'node002', 'node004']);
  });

  test('a second demo is a new cluster, not one that has lost its data', async () => {
    expect((await asUser('bin/quorate', 'demo', '--platform', 'local', '--no-run')).exitCode).toBe(0);
    const { causes } = await status();
    expect(causes.map(({ kind }: { kind: string }) => kind)).toEqual(['voters-few', 'backup-missing']);
  });

  test('--down leaves no process and no file', async () => {
    const pid = (await readFile(join(folder(), 'node001/pid'), 'utf8')).trim();
    expect((await asUser('bin/quorate', 'demo', '--down')).exitCode).toBe(0);
    expect(existsSync(folder())).toBe(false);
    // The parent may not have reaped the process yet.
    expect(await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')).toBe('');
  });
});
