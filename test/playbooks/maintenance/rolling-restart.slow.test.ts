import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { MANAGED } from '../../../src/stage/stage.ts';
import { announceLearner } from '../../support/changes-by-hand.ts';
import { type MemoryRun, type ProcessOptions, runOn } from '../../support/memory-cluster/runs.ts';
import { announcementIn } from '../differences.ts';
import { said, watch } from './watch.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-tasks-'));
afterAll(() => rmSync(folder, { recursive: true }));

function tasksFile(name: string, text: string): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const threeUnits = () => memoryCluster({ voters: 3, platform: 'systemd' });

test.each(MANAGED)(
  'on %s, rolling-restart restarts only the members, the leader last, and moves leadership once',
  async platform => {
    const cluster = await memoryCluster({ voters: 3, platform });
    const watched = watch(cluster);
    expect(said(await runOn(cluster, 'rolling-restart', {}, watched))).toBe('');
    expect(watched.starts).toEqual(['node002', 'node003', 'node001']);
    expect(watched.leaders).toHaveLength(2);
  },
);

describe("the user's tasks in rolling-restart", () => {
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

  test('are in the plan for each node', async () => {
    const tasks = tasksFile('upgrade.yml', '- name: Upgrade all packages\n  command: wall upgrade\n');
    const { events } = await runOn(await threeUnits(), 'rolling-restart', { tasks, nodes: ['node002', 'node003'] });
    expect(announcementIn(events)).toMatch(
      /Upgrade all packages.*node002.*wall upgrade.*Restart etcd on node002.*Upgrade all/s,
    );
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
    ['- comand: wall\n', /comand/],
  ])('are refused before any restart: %s', async (text, message) => {
    const cluster = await threeUnits();
    const watched = watch(cluster);
    const tasks = text === undefined ? join(folder, 'missing.yml') : tasksFile(`wrong-${text.length}.yml`, text);
    expect(said(await runOn(cluster, 'rolling-restart', { tasks }, watched))).toMatch(message);
    expect(watched.starts).toEqual([]);
  });
});

describe("the user's tasks behave as in a play on the node", () => {
  const walls = ({ commands }: MemoryRun) => commands.filter(command => command.includes(': wall '));
  const restartWith = (cluster: MemoryCluster, name: string, text: string, options: ProcessOptions = {}) =>
    runOn(cluster, 'rolling-restart', { tasks: tasksFile(name, text) }, options);

  test.each(MANAGED)('on %s, `meta: end_host` leaves out that node, and no other', async platform => {
    const cluster = await memoryCluster({ voters: 3, platform });
    const watched = watch(cluster);
    const text = "- meta: end_host\n  when: inventory_hostname != 'node003'\n- command: wall patched\n";
    const run = await restartWith(cluster, 'end-host.yml', text, watched);
    expect([said(run), walls(run), watched.starts]).toEqual(['', ['node003: wall patched'], ['node003']]);
    expect(JSON.stringify(run.events)).toContain('node002 is not restarted, because');
  });

  test('`meta: end_play` keeps the run from ending with success, because nodes would be left out', async () => {
    const cluster = await threeUnits();
    const watched = watch(cluster);
    const run = await restartWith(cluster, 'end-play.yml', "- meta: end_play\n  when: node == 'node003'\n", watched);
    expect(said(run)).toContain('has ended the play on node003');
    expect(watched.starts).toEqual([]);
  });

  test("the tasks see the node's name and groups, and no result of another node", async () => {
    const text = `- command: wall {{ inventory_hostname }} {{ 'etcd' in group_names }} {{ ansible_play_hosts | join }} {{ seen | default('fresh') }}
- set_fact: { seen: stale }
`;
    const run = await restartWith(await threeUnits(), 'names.yml', text);
    expect(said(run)).toBe('');
    expect(walls(run)).toEqual(
      ['node002', 'node003', 'node001'].map(node => `${node}: wall ${node} True ${node} fresh`),
    );
  });

  test('the tasks still see the inputs and results of the playbook', async () => {
    const run = await restartWith(
      await threeUnits(),
      'inputs.yml',
      '- command: wall {{ stable_for }} {{ restart_plan.voters }}\n',
    );
    expect(walls(run)[0]).toBe('node002: wall 6 3');
  });

  test('the handlers of a role beside the file run before the restart of each node', async () => {
    tasksFile('site/roles/patch/tasks/main.yml', '- command: wall task\n  notify: Tell\n');
    tasksFile('site/roles/patch/handlers/main.yml', '- name: Tell\n  command: wall {{ word }} {{ node }}\n');
    tasksFile('site/roles/patch/defaults/main.yml', 'word: handler\n');
    const run = await restartWith(await threeUnits(), 'site/role.yml', '- include_role: { name: patch }\n');
    expect(said(run)).toBe('');
    expect(run.commands.filter(command => /^node002: (wall|systemctl restart)/.test(command))).toEqual([
      'node002: wall task',
      'node002: wall handler node002',
      expect.stringContaining('restart'),
    ]);
  });

  test('a task that fails stops the run before the restart', async () => {
    const cluster = await threeUnits();
    const watched = watch(cluster);
    expect(said(await restartWith(cluster, 'fails.yml', '- fail: { msg: no mirror }\n', watched))).toContain(
      'no mirror',
    );
    expect(watched.starts).toEqual([]);
  });

  test('a resume does not repeat the completed tasks', async () => {
    const cluster = await threeUnits();
    const at: AtMoment = moment =>
      'event' in moment &&
      moment.event.type === 'ended' &&
      moment.event.where.on === 'node003' &&
      moment.event.where.name === 'First'
        ? 'kill'
        : undefined;
    const text = '- name: First\n  command: wall first\n- command: wall second\n';
    const killed = await restartWith(cluster, 'resumed.yml', text, { at });
    const resumed = await killed.resume();
    expect(said(resumed)).toBe('');
    expect(walls(resumed)).toEqual(['node003: wall second', 'node001: wall first', 'node001: wall second']);
  });

  test('the tasks run on the node even if another playbook calls rolling-restart', async () => {
    const tasks = tasksFile('called.yml', '- command: wall {{ inventory_hostname }}\n');
    const playbook = `- hosts: headnode\n  gather_facts: false\n  tasks:\n    - include_procedure: rolling-restart\n      inputs: { tasks: ${tasks}, nodes: [node002] }\n`;
    const run = await runOn(await threeUnits(), playbook);
    expect([said(run), walls(run)]).toEqual(['', ['node002: wall node002']]);
  });
});

test('rolling-restart stops at the first member that does not come back', async () => {
  const cluster = await threeUnits();
  cluster.machine('node002').isFull = true;
  const watched = watch(cluster);
  expect(said(await runOn(cluster, 'rolling-restart', { reboot: true }, watched))).toContain(
    'node002 cannot become healthy: no space left on device',
  );
  expect(watched).toMatchObject({ starts: [], fewestVoters: 2 });
});

test('rolling-restart restarts no member if one has settings with which it would not start', async () => {
  const cluster = await threeUnits();
  setFlags(cluster.machine('node001'), { 'heartbeat-interval': '100ms' });
  const watched = watch(cluster);
  expect(said(await runOn(cluster, 'rolling-restart', {}, watched))).toMatch(/node001 would not start again.*100ms/);
  expect(watched.starts).toEqual([]);
});

describe('a reboot by rolling-restart', () => {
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

test.each(MANAGED)('on %s, rolling-restart passes over a learner that has never started', async platform => {
  const cluster = await memoryCluster({ voters: 3, platform });
  announceLearner(cluster, 'node004');
  const watched = watch(cluster);
  expect(said(await runOn(cluster, 'rolling-restart', {}, watched))).toBe('');
  expect(watched.starts).toEqual(['node002', 'node003', 'node001']);
});
