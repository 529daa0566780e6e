// A change of settings is taken back however its run ends.
import { describe, expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { flagsOf } from '../../../src/memory-cluster/settings.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { type MemoryRun, runOn, stageOn } from '../../support/memory-cluster/runs.ts';
import { fixedTest, shareOf } from '../../support/sweeps.ts';
import { said, undoOf, watch } from '../maintenance/watch.ts';
import { TUNE, tunePlaybook, withHiddenEffects } from './hidden-effects.ts';

/** The inputs of set-options. The tests follow the harmless flag --max-wals to see where the change is in effect. */
const OPTIONS = { options: { 'max-wals': 9 } };

/** Returns the nodes whose running etcd has the flag. */
const runningWith = ({ nodes }: MemoryCluster, flag = 'max-wals') =>
  nodes.filter(({ server, etcdLaunch, disk }) => server && flagsOf(etcdLaunch, disk).has(flag)).map(({ name }) => name);

/** Returns the nodes whose next start of etcd would have --max-wals. */
const configuredWith = ({ nodes }: MemoryCluster) =>
  nodes.filter(({ etcdFlags }) => etcdFlags.has('max-wals')).map(({ name }) => name);

/** Makes etcd on a node fail whenever it starts with the option. */
function rejectOption(cluster: MemoryCluster, node: string, flag = 'max-wals'): void {
  const machine = cluster.machine(node);
  const start = machine.start.bind(machine);
  machine.start = unit => {
    machine.isFull = machine.etcdFlags.has(flag);
    start(unit);
  };
}

/** Returns a hook that signals (`stop`) or kills the run as soon as the settings of `node` have the option. */
const onceConfigured =
  (cluster: MemoryCluster, node: string, action: 'stop' | 'kill'): AtMoment =>
  () =>
    configuredWith(cluster).includes(node) ? action : undefined;

/** Returns the commands that the run suggests at its end. */
const nextOf = ({ events }: MemoryRun) => events.findLast(event => event.type === 'run-ended')?.next ?? [];

/** Checks that all voters are healthy, and that no node runs with the option or has it in its settings. */
function expectAsBefore(cluster: MemoryCluster, voters = 3): void {
  expect([cluster.healthyVoters.length, runningWith(cluster), configuredWith(cluster)]).toEqual([voters, [], []]);
}

describe.each(shareOf(MACHINES, { every: MACHINES.length, turn: 0 }))('set-options on %s', platform => {
  const site = (voters = 3) => memoryCluster({ platform, voters });

  test('is taken back after a failure, on the harmed member first, and a resume makes the changes again', async () => {
    const cluster = await site();
    rejectOption(cluster, 'node003');
    const run = await runOn(cluster, 'set-options', OPTIONS);
    expect([run.outcome, nextOf(run)]).toEqual(['failed', ['quorate status']]);
    expect(undoOf(run)).toEqual({ done: ['Set the options on node003', 'Set the options on node002'], left: [] });
    expectAsBefore(cluster);
    Reflect.deleteProperty(cluster.machine('node003'), 'start');
    expect(said(await run.resume())).toBe('');
    expect(runningWith(cluster)).toEqual(['node001', 'node002', 'node003']);
  });

  test('is rolled back if a member serves with the new option but no longer accepts its peers', async () => {
    const cluster = await site();
    const effects = withHiddenEffects(cluster);
    const at: AtMoment = () => {
      if (runningWith(cluster).includes('node003')) effects.apply('node003', 'blocks-peers');
      else effects.revert('node003');
      return undefined;
    };
    const run = await runOn(cluster, 'set-options', OPTIONS, { at });
    expect([run.outcome, said(run)]).toEqual(['refused', expect.stringContaining('(member-harmed)')]);
    expectAsBefore(cluster);
  });

  test('is taken back on the only member, although there is no quorum then', async () => {
    const cluster = await site(1);
    rejectOption(cluster, 'node001');
    const run = await runOn(cluster, 'set-options', OPTIONS);
    expect([run.outcome, undoOf(run)?.left]).toEqual(['failed', []]);
    expectAsBefore(cluster, 1);
  });

  test('finishes the member in progress after a signal, and can be resumed', async () => {
    const cluster = await site();
    const run = await runOn(cluster, 'set-options', OPTIONS, { at: onceConfigured(cluster, 'node003', 'stop') });
    expect([run.outcome, runningWith(cluster), cluster.healthyVoters.length]).toEqual([
      'interrupted',
      ['node002', 'node003'],
      3,
    ]);
    const watched = watch(cluster);
    expect([said(await run.resume(watched)), watched.starts]).toEqual(['', ['node001']]);
  });

  test('takes back only the member in progress if that fails after a signal', async () => {
    const cluster = await site();
    rejectOption(cluster, 'node003');
    const run = await runOn(cluster, 'set-options', OPTIONS, { at: onceConfigured(cluster, 'node003', 'stop') });
    expect(undoOf(run)).toMatchObject({ done: ['Set the options on node003'], left: ['Set the options on node002'] });
    expect([run.outcome, runningWith(cluster), cluster.healthyVoters.length]).toEqual(['interrupted', ['node002'], 3]);
    expect(said(await run.resume({ undoes: true }))).toBe('');
    expectAsBefore(cluster);
  });

  test.each([1, 3])('is taken back after a signal at the last of %i members', async voters => {
    const cluster = await site(voters);
    const at: AtMoment = () => (configuredWith(cluster).length === voters ? 'stop' : undefined);
    const run = await runOn(cluster, 'set-options', OPTIONS, { at });
    expect([run.outcome, undoOf(run)?.left.length]).toEqual(['interrupted', voters]);
    expect(said(await run.resume({ undoes: true }))).toBe('');
    expectAsBefore(cluster, voters);
  });

  async function killedWithMemberDown() {
    const cluster = await site();
    rejectOption(cluster, 'node003');
    const at: AtMoment = () => (cluster.machine('node003').isFull ? 'kill' : undefined);
    const run = await runOn(cluster, 'set-options', OPTIONS, { at });
    await cluster.pass(200);
    expect([run.outcome, cluster.healthyVoters.length]).toEqual(['killed', 2]);
    return { cluster, run };
  }

  test('is taken back by one command after a kill', async () => {
    const { cluster, run } = await killedWithMemberDown();
    expect(said(await run.resume({ undoes: true }))).toBe('');
    expectAsBefore(cluster);
  });

  test('repairs the member that its own option keeps down', async () => {
    const { cluster } = await killedWithMemberDown();
    expect(said(await runOn(cluster, 'set-options', { options: { 'max-wals': null } }))).toBe('');
    expectAsBefore(cluster);
  });

  test('restarts nothing for its undo while another voter is down, and leaves the rest to a later command', async () => {
    const cluster = await site();
    const other = cluster.machine('node003');
    const at: AtMoment = () => {
      if (runningWith(cluster).includes('node002')) other.setCut(true);
      return undefined;
    };
    const run = await runOn(cluster, 'set-options', OPTIONS, { at });
    expect(undoOf(run)?.left).toEqual(['Set the options on node002']);
    expect([cluster.healthyVoters.length, nextOf(run).at(-1)]).toEqual([2, expect.stringMatching(/^quorate undo /)]);
    other.setCut(false);
    await cluster.pass(30);
    expect(said(await run.resume({ undoes: true }))).toBe('');
    expectAsBefore(cluster);
  });
});

describe('under systemd', () => {
  const site = () => memoryCluster({ platform: 'systemd', voters: 3 });

  fixedTest('a refusal between writing the options and the restart takes them back without a restart', async () => {
    const cluster = await site();
    const at: AtMoment = () => {
      if (configuredWith(cluster).includes('node002')) cluster.machine('node003').stop();
      return undefined;
    };
    const { server } = cluster.machine('node002');
    const run = await runOn(cluster, 'set-options', OPTIONS, { at });
    expect([run.outcome, undoOf(run)?.left, configuredWith(cluster)]).toEqual(['refused', [], []]);
    expect(cluster.machine('node002').server).toBe(server);
  });

  fixedTest('after a dead member was replaced, the undo needs --allow, and takes back what it can reach', async () => {
    const cluster = await site();
    const run = await runOn(cluster, 'set-options', OPTIONS, { at: onceConfigured(cluster, 'node003', 'kill') });
    cluster.machine('node003').powerOff();
    await cluster.pass(200);
    expect(said(await runOn(cluster, 'replace-failed-member', { node: 'node003', replacement: 'node004' }))).toBe('');
    const refused = await run.resume({ undoes: true });
    expect([refused.outcome, nextOf(refused)]).toEqual([
      'refused',
      [expect.stringMatching(/undo \S+ --allow cluster-changed$/)],
    ]);
    const allowed = await refused.resume({ undoes: true, allow: ['cluster-changed'] });
    expect(undoOf(allowed)).toMatchObject({
      done: ['Set the options on node002'],
      left: ['Set the options on node003'],
    });
  });

  fixedTest('a member that was stopped on purpose is not started when set-options changes other options', async () => {
    const cluster = await site();
    await stageOn(cluster).stop('node003');
    const run = await runOn(cluster, 'set-options', OPTIONS);
    expect([run.outcome, configuredWith(cluster), cluster.healthyVoters.length]).toEqual(['failed', [], 2]);
  });

  fixedTest('an undo does not return to a quota that is exceeded', async () => {
    const cluster = await site();
    const stage = stageOn(cluster);
    await stage.configure('quota-backend-bytes', String(8 * 2 ** 20));
    await stage.fillHistory();
    rejectOption(cluster, 'node003');
    const run = await runOn(cluster, 'set-options', { options: { 'max-wals': 9, 'quota-backend-bytes': 2 ** 30 } });
    const texts = run.events.flatMap(event => (event.type === 'ended' && event.text) || []);
    expect([run.outcome, undoOf(run)]).toEqual(['failed', undefined]);
    expect(texts).toContainEqual(expect.stringContaining('exceeds the old quota'));
    expect(cluster.machine('node002').server?.settings.quotaBytes).toBe(2 ** 30);
  });

  fixedTest(
    'a called procedure is taken back before the rescue of its caller, and is final once it has succeeded',
    async () => {
      const cluster = await site();
      const call = '{ include_procedure: set-options, inputs: { options: { max-wals: 9 } } }';
      const play = (tasks: string) => `- hosts: headnode\n  tasks: [${tasks}]\n`;
      rejectOption(cluster, 'node003');
      expect(said(await runOn(cluster, play(`{ block: [${call}], rescue: [{ debug: { msg: handled } }] }`)))).toBe('');
      expectAsBefore(cluster);
      Reflect.deleteProperty(cluster.machine('node003'), 'start');
      expect((await runOn(cluster, play(`${call}, { fail: { msg: later }, when: not check_mode }`))).outcome).toBe(
        'failed',
      );
      expect(runningWith(cluster)).toHaveLength(3);
    },
  );

  fixedTest("a user's block is taken back when its own change harms the member", async () => {
    const cluster = await site();
    const effects = withHiddenEffects(cluster);
    const run = await runOn(cluster, tunePlaybook('blocks-peers', true));
    expect([run.outcome, undoOf(run), effects.inForce.size]).toEqual([
      'refused',
      { done: ['Tune node001'], left: [] },
      0,
    ]);
  });

  fixedTest('the journal notes a block before its first change, and never one that changes nothing', async () => {
    const cluster = await site();
    withHiddenEffects(cluster);
    const undo = 'undo: [{ debug: { msg: back } }]';
    const tasks = `{ name: reads, block: [{ ping: {} }], ${undo} }, { name: writes, block: [{ command: ${TUNE} harmless }], ${undo} }`;
    const { events } = await runOn(cluster, `- hosts: node001\n  tasks: [${tasks}, { fail: { msg: later } }]\n`);
    const story = events.flatMap(event => {
      if (event.type === 'undo') return `${event.stage} ${event.block.name}`;
      return event.type === 'changing' ? 'change' : [];
    });
    expect(story).toEqual(['armed writes', 'change', 'started writes', 'done writes']);
  });
});
