// How practice clusters begin and end. This file has two at a time.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { describeOnLab, labNamed, projectRoot, succeeded } from '../../../support/lab.ts';
import { tracesOf } from '../../../support/traces.ts';

/** Polls for the delayed effect of a command. */
const eventually = (what: () => Promise<unknown>, wanted: unknown) =>
  expect.poll(what, { timeout: 60_000 }).toBe(wanted);

describeOnLab('the life of a lab', () => {
  const names = ['e2e-life', 'e2e-other'] as const;
  const [life, other] = [labNamed(names[0]), labNamed(names[1])];
  afterAll(async () => {
    for (const lab of [life, other]) await lab.lab('down');
  });

  test('two labs with the same addresses are isolated, and `down` removes only the named one', async () => {
    const ups = await Promise.all([life, other].map(lab => lab.lab('up', '--nodes', '1')));
    for (const up of ups) succeeded(up);
    await life.etcdctl('node001', 'put mine life');
    expect(await other.etcdctl('node001', 'get mine')).toBe('');
    expect((await tracesOf('e2e-life')).length).toBeGreaterThan(5);
    expect(succeeded(await life.lab('down')).stderr).toBe('lab: practice cluster "e2e-life" is removed');
    expect(await tracesOf('e2e-life')).toEqual([]);
    expect(await other.etcdctl('node001', 'endpoint health 2>&1')).toContain('is healthy');
    expect((await life.lab('down')).stderr).toBe('lab: there is no practice cluster "e2e-life"');
  });

  test('a lab whose processes are gone is cleared by the next `up`', async () => {
    await other.etcdctl('node001', 'put old thing');
    for (const trace of await tracesOf('e2e-other')) {
      const pid = /^process (\d+)/.exec(trace)?.[1];
      // Killing a host's first process ends all its other processes.
      if (pid !== undefined) await execa('kill', ['-KILL', pid], { reject: false });
    }
    await eventually(async () => (await tracesOf('e2e-other')).filter(one => one.startsWith('process')).length, 0);
    const [gone] = JSON.parse((await other.lab('status', '--json')).stdout);
    expect(gone.state).toBe('not running');
    const again = succeeded(await other.lab('up', '--nodes', '1'));
    expect(again.stderr).toContain(
      'clearing what is left of practice cluster "e2e-other", none of whose hosts runs any more',
    );
    expect(await other.etcdctl('node001', 'get old')).toBe('');
    succeeded(await other.lab('down'));
    expect(await tracesOf('e2e-other')).toEqual([]);
  });

  /** Waits until `up` has recorded the lab that it is about to create. */
  const isBegun = () => eventually(async () => existsSync(life.paths.record), true);
  /** Starts an `up`, and signals it once `until` resolves. Returns its exit code, or null if the signal ended it. */
  const upUntil = async (until: () => Promise<unknown>, signal: NodeJS.Signals): Promise<number | null> => {
    const up = spawn('bin/quorate', ['lab', 'up', '--name', 'e2e-life', '--nodes', '3', '--members', '3'], {
      cwd: projectRoot,
      stdio: 'ignore',
    });
    const ended = once(up, 'exit');
    await until();
    up.kill(signal);
    const [code] = await ended;
    return code;
  };

  test.each(['netns', 'process'])(
    'an `up` that is killed as soon as a %s is there leaves only what `down` removes',
    async kind => {
      const hasOne = async () => (await tracesOf('e2e-life')).some(trace => trace.includes(kind));
      expect(await upUntil(() => eventually(hasOne, true), 'SIGKILL')).toBe(null);
      succeeded(await life.lab('down'));
      expect(await tracesOf('e2e-life')).toEqual([]);
    },
  );

  test('an `up` that is interrupted removes what it made', async () => {
    expect(await upUntil(isBegun, 'SIGINT')).toBe(130);
    expect(await tracesOf('e2e-life')).toEqual([]);
  });

  test('the next `up` clears the remains of a killed one, and starts a healthy cluster', async () => {
    expect(await upUntil(isBegun, 'SIGKILL')).toBe(null);
    const again = succeeded(await life.lab('up', '--nodes', '1'));
    expect(again.stderr).toContain('clearing what is left of practice cluster "e2e-life", which was never finished');
    expect(await life.etcdctl('node001', 'endpoint health 2>&1')).toContain('is healthy');
  });
});
