import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { rollBackCommand } from '../../playbooks/midway/operator.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const THREE = { nodes: 'node001,node002,node003' };

/** A user who confirms the plan, and gives each step the answer that `answer` returns, or else `yes`. */
function user(answer = async _step => undefined) {
  const asked = [];
  const reviews = [];
  const step = {
    async ask(question) {
      asked.push(question);
      return (await answer(question)) ?? 'yes';
    },
    review: async members => void reviews.push(members),
  };
  return {
    prompts: { ask: async () => true, step },
    asked,
    reviews,
    names: () => asked.map(({ where }) => where.name),
  };
}

const at = (name, act) => async step => (step.where.name === name ? await act(step) : undefined);
const changesOf = ({ events }) => events.filter(({ type }) => type === 'changing').map(({ where }) => where.name);
const votersOf = cluster => cluster.healthyVoters.map(({ host }) => host.name);

describe('a shipped playbook', () => {
  test('asks before each change, with its commands, its verdict and the starts that BCM is to make', async () => {
    const cluster = await memoryCluster({ voters: 1 });
    const { prompts, asked, names, reviews } = user();
    const run = await runOn(cluster, 'extend-to-three', THREE, { prompts });
    expect(run.outcome).toBe('done');
    expect(names()).toEqual(changesOf(run));
    expect(asked.find(({ where }) => where.name === 'Start node002 as a learner')).toMatchObject({
      platform: 'BCM',
      starts: ['node002'],
      verdicts: [{ kind: 'interrupts', risk: { effect: 'restart', hosts: ['node001'] } }],
      commands: [{ host: 'headnode', command: expect.stringMatching(/^cmsh .*commit/s) }],
    });
    expect(reviews).toHaveLength(asked.length);
    expect(reviews.at(-2).members).toHaveLength(3);
  });

  test('stops at no with the way on and the way back, and a resume asks for the rest', async () => {
    const cluster = await memoryCluster({ voters: 1 });
    const { prompts } = user(at('Start node002 as a learner', () => 'no'));
    const run = await runOn(cluster, 'extend-to-three', THREE, { prompts });
    expect(run.outcome).toBe('interrupted');
    expect(changesOf(run).at(-1)).toBe('Add node002 as a learner');
    expect(run.events.at(-1)).toMatchObject({
      next: [expect.stringContaining('resume')],
      back: [expect.stringContaining('cancel-add')],
    });
    const again = user();
    expect((await run.resume({ prompts: again.prompts })).outcome).toBe('done');
    expect(again.names()).toContain('Start node002 as a learner');
    expect(again.names()).not.toContain('Add node002 as a learner');
    expect(votersOf(cluster)).toHaveLength(3);
  });

  test('asks nothing more after continue', async () => {
    const { prompts, asked } = user(async () => 'continue');
    const run = await runOn(await memoryCluster({ voters: 1 }), 'extend-to-three', THREE, { prompts });
    expect([run.outcome, asked.length]).toEqual(['done', 1]);
  });

  test('refuses a change if a voter has died during its question', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    const step = 'Take node003 out of the overlays';
    const { prompts } = user(at(step, () => void cluster.machine('node002').powerOff()));
    const run = await runOn(cluster, 'remove-member', { node: 'node003' }, { prompts });
    expect(run.outcome).toBe('refused');
    expect(changesOf(run)).not.toContain(step);
    expect(votersOf(cluster)).toEqual(['node001', 'node003']);
  });

  test('keeps its lock for an hour, and takes the snapshot again that the change relies on', async () => {
    const cluster = await memoryCluster({ voters: 1 });
    const others = [];
    const pause = async () => {
      await cluster.pass(3600);
      others.push(await runOn(cluster, 'cancel-add', { node: 'node003' }));
    };
    const run = await runOn(cluster, 'extend-to-three', THREE, user(at('Start node003 as a learner', pause)));
    expect([run, ...others].map(({ outcome }) => outcome)).toEqual(['done', 'locked']);
    const renewals = run.events.filter(({ type, message }) => type === 'warning' && message.includes('grown old'));
    expect(renewals).toHaveLength(1);
  });

  test('does not ask while the run itself keeps Kubernetes from writing', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    const [, snapshot] = /snapshot=(\S+)/.exec(await rollBackCommand(cluster));
    const { prompts, names } = user();
    const inputs = { ...THREE, snapshot, despite_quorum: true };
    const run = await runOn(cluster, 'restore-cluster', inputs, { prompts, allow: ['quorum-lost', 'newer-data'] });
    expect(run.outcome).toBe('done');
    const changes = changesOf(run);
    const paused = changes.slice(
      changes.indexOf('Stop the API server on headnode') + 1,
      changes.indexOf('Start the API server on headnode') + 1,
    );
    expect(paused).toContain('Take all nodes out of the overlays');
    expect(names()).toContain('Stop the API server on headnode');
    expect(names().filter(name => paused.includes(name))).toEqual([]);
  });

  test('asks for each step of a restore if the quorum was lost before the run', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    const [, snapshot] = /snapshot=(\S+)/.exec(await rollBackCommand(cluster));
    for (const node of ['node002', 'node003']) cluster.machine(node).powerOff();
    const { prompts, names } = user();
    const inputs = { nodes: 'node001', lost: 'node002,node003', snapshot };
    const run = await runOn(cluster, 'restore-cluster', inputs, { prompts, allow: ['quorum-lost', 'newer-data'] });
    expect(run.error).toBeUndefined();
    expect(names()).toContain('Take all nodes out of the overlays');
  });
});

describe("one's own playbook", () => {
  const onSystemd = (voters = 3) => memoryCluster({ platform: 'systemd', voters });
  const play = (tasks, hosts = 'node001,node002,node003') => `- hosts: ${hosts}\n  tasks: ${JSON.stringify(tasks)}\n`;
  const RESTART = { name: 'Restart', systemd_service: { name: 'etcd', state: 'restarted' } };

  test('asks once for a harmless task, for each member that takes a turn, and never for a reading', async () => {
    const read = { name: 'Read', command: 'true', changed_when: false, check_mode: false };
    const write = { name: 'Write', copy: { dest: '/etc/motd', content: 'hello' } };
    const { prompts, names } = user();
    const run = await runOn(await onSystemd(), play([read, write, RESTART]), {}, { prompts });
    expect(run.outcome).toBe('done');
    expect(names()).toEqual(['Write', 'Restart', 'Restart', expect.stringMatching(/^Move leadership/), 'Restart']);
  });

  test('changes no host after no', async () => {
    const write = { name: 'Write', copy: { dest: '/etc/motd', content: 'hello' } };
    const { prompts, asked } = user(async () => 'no');
    const run = await runOn(await onSystemd(), play([write]), {}, { prompts });
    expect([run.outcome, asked.length, changesOf(run)]).toEqual(['interrupted', 1, []]);
  });

  test("does not count the wait towards a task's time limit", async () => {
    const cluster = await onSystemd();
    const { prompts } = user(() => cluster.pass(120));
    expect((await runOn(cluster, play([{ ...RESTART, timeout: 60 }]), {}, { prompts })).error).toBeUndefined();
  });

  test('refuses a command of unknown effect if another voter has died during its question', async () => {
    const cluster = await onSystemd();
    const { prompts } = user(async ({ where }) => {
      cluster.machine(where.on === 'node002' ? 'node003' : 'node002').powerOff();
    });
    const run = await runOn(cluster, play([{ name: 'Patch', command: '/usr/local/sbin/patch' }]), {}, { prompts });
    expect([run.outcome, changesOf(run)]).toEqual(['refused', []]);
  });

  test('announces the stop of the only member as the last question before its start', async () => {
    const stop = { name: 'Stop', systemd_service: { name: 'etcd', state: 'stopped' } };
    const start = { name: 'Start', systemd_service: { name: 'etcd', state: 'started' } };
    const write = { name: 'Write', copy: { dest: '/etc/motd', content: 'hello' } };
    const tasks = [stop, start, { etcd_health: { timeout: 60 } }, write];
    const { prompts, asked } = user();
    const run = await runOn(await onSystemd(1), play(tasks, 'node001'), {}, { prompts, allow: ['quorum-lost'] });
    expect(run.error).toBeUndefined();
    expect(asked).toMatchObject([{ where: { name: 'Stop' }, pausesWrites: true }, { where: { name: 'Write' } }]);
  });
});
