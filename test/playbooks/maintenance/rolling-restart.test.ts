import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { MANAGED } from '../../../src/stage/stage.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said, watch } from './watch.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-tasks-'));
afterAll(() => rmSync(folder, { recursive: true }));

function tasksFile(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const threeUnits = () => memoryCluster({ voters: 3, platform: 'systemd' });

test.each(MANAGED)('on %s, only the members restart, the leader last, and leadership moves once', async platform => {
  const cluster = await memoryCluster({ voters: 3, platform });
  const watched = watch(cluster);
  expect(said(await runOn(cluster, 'rolling-restart', {}, watched))).toBe('');
  expect(watched.starts).toEqual(['node002', 'node003', 'node001']);
  expect(watched.leaders).toHaveLength(2);
});

describe("the user's tasks", () => {
  test('run on each node before its reboot, and may register any name', async () => {
    const tasks = tasksFile('patch.yml', '- command: wall {{ node }}\n  register: plan\n');
    const run = await runOn(await threeUnits(), 'rolling-restart', {
      tasks,
      reboot: true,
      nodes: ['node001', 'node003'],
    });
    expect(said(run)).toBe('');
    expect(run.commands.filter(command => /: (wall|systemctl reboot)/.test(command))).toEqual([
      ...['node003: wall node003', 'node003: systemctl reboot'],
      ...['node001: wall node001', 'node001: systemctl reboot'],
    ]);
  });

  test('stop the run before the restart if they install an etcd that the member must not run', async () => {
    const cluster = await threeUnits();
    const watched = watch(cluster);
    const at: AtMoment = moment => {
      if ('job' in moment && moment.job.argv[0] === 'wall') cluster.machine(moment.host).installedVersion = '3.6.5';
      return watched.at(moment);
    };
    const run = await runOn(
      cluster,
      'rolling-restart',
      { tasks: tasksFile('update.yml', '- command: wall\n') },
      { at },
    );
    expect(said(run)).toContain('etcd on node002 must not be restarted');
    expect(watched.starts).toEqual([]);
  });

  test.each([
    [undefined, /there is no file .*missing\.yml/],
    ['- command: wall {{ inventory_hostname }}\n', /write `node`/],
    ['- comand: wall\n', /comand/],
  ])('are refused before any restart: %s', async (text, message) => {
    const cluster = await threeUnits();
    const watched = watch(cluster);
    const tasks = text === undefined ? join(folder, 'missing.yml') : tasksFile(`wrong-${text.length}.yml`, text);
    expect(said(await runOn(cluster, 'rolling-restart', { tasks }, watched))).toMatch(message);
    expect(watched.starts).toEqual([]);
  });
});

test('the run stops at the first member that does not come back', async () => {
  const cluster = await threeUnits();
  cluster.machine('node002').isFull = true;
  const watched = watch(cluster);
  expect(said(await runOn(cluster, 'rolling-restart', { reboot: true }, watched))).toContain(
    'node002 cannot become healthy: no space left on device',
  );
  expect(watched).toMatchObject({ starts: [], fewestVoters: 2 });
});

test('no member restarts if one has settings with which it would not start', async () => {
  const cluster = await threeUnits();
  setFlags(cluster.machine('node001'), { 'heartbeat-interval': '100ms' });
  const watched = watch(cluster);
  expect(said(await runOn(cluster, 'rolling-restart', {}, watched))).toMatch(/node001 would not start again.*100ms/);
  expect(watched.starts).toEqual([]);
});

describe('a reboot', () => {
  test('is refused if etcd would not start at boot, and the advice corrects that', async () => {
    const cluster = await threeUnits();
    cluster.machine('node003').enabledUnits.clear();
    const refused = await runOn(cluster, 'rolling-restart', { reboot: true });
    expect(said(refused)).toMatch(/not set to start at boot.*quorate run start-member -e node=node003/);
    await runOn(cluster, 'start-member', { node: ['node003'] });
    expect(said(await runOn(cluster, 'rolling-restart', { reboot: true }))).toBe('');
  });

  test("is refused for the demo's folders", async () => {
    const cluster = await memoryCluster({ voters: 3, platform: 'local' });
    expect(said(await runOn(cluster, 'rolling-restart', { reboot: true }))).toContain('is a folder on this machine');
  });

  test('of the machine that runs quorate needs an input, comes last, and is resumed', async () => {
    const cluster = await threeUnits();
    const findMachine = cluster.findMachine.bind(cluster);
    cluster.findMachine = host => findMachine(host === 'localhost' ? 'node002' : host);
    expect(said(await runOn(cluster, 'rolling-restart', { reboot: true }))).toMatch(/runs on node002.*quorate resume/);

    const watched = watch(cluster);
    const at: AtMoment = moment => (cluster.machine('node002').isOn ? watched.at(moment) : 'kill');
    const killed = await runOn(cluster, 'rolling-restart', { reboot: true, reboot_this_machine: true }, { at });
    expect(JSON.stringify(killed.events)).toContain('When node002 is back, finish with: quorate resume');
    await cluster.pass(60);
    expect((await killed.resume(watched)).outcome).toBe('done');
    expect(watched.starts).toEqual(['node003', 'node001', 'node002']);
  });
});
