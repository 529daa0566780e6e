// A change that may harm a member reaches the next one only after the last one has been measured.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { said, watch } from '../maintenance/watch.ts';
import { EFFECTS, TUNE, tunePlaybook, withHiddenEffects } from './hidden-effects.ts';

const MEMBERS = ['node001', 'node002', 'node003'];
const HARMFUL = EFFECTS.filter(effect => effect !== 'harmless');

const warningsOf = ({ events }: MemoryRun) => events.flatMap(event => (event.type === 'warning' ? event.message : []));

describe.each(MACHINES)('on %s', platform => {
  async function site(voters = 3) {
    const cluster = await memoryCluster({ platform, voters });
    return { cluster, effects: withHiddenEffects(cluster) };
  }

  test('a harmless command reaches all members, and no probe changes a key', async () => {
    const { cluster, effects } = await site();
    const contents = () => cluster.healthyVoters.map(({ data: { database } }) => [database.revision, database.keys]);
    const before = contents();
    const run = await runOn(cluster, tunePlaybook('harmless'));
    expect([run.outcome, effects.ranOn, warningsOf(run)]).toEqual(['done', MEMBERS, []]);
    expect(contents()).toEqual(before);
  });

  test.each(HARMFUL)('the run stops after one member for a command that %s', async effect => {
    const { cluster, effects } = await site();
    const run = await runOn(cluster, tunePlaybook(effect));
    expect([run.outcome, effects.ranOn]).toEqual(['refused', ['node001']]);
    expect(said(run)).toMatch(effect === 'stops' ? /\(quorum-lost/ : /\(member-harmed\)/);
  });

  test.each(HARMFUL)('a command that %s fails the run even if it is the last change', async effect => {
    const { cluster } = await site();
    const run = await runOn(cluster, `- hosts: node002\n  tasks: [{ command: ${TUNE} ${effect} }]\n`);
    expect([run.outcome, run.error?.code]).toEqual([
      'failed',
      effect === 'stops' ? 'fault-tolerance-lost' : 'cluster-harmed',
    ]);
  });

  test.each(['blocks-peers', 'blocks-outgoing'] as const)(
    'the guard refuses to restart any voter while an existing firewall rule %s',
    async effect => {
      const { cluster, effects } = await site();
      effects.apply('node002', effect);
      const watched = watch(cluster);
      const run = await runOn(cluster, 'rolling-restart', {}, watched);
      expect([run.outcome, watched.starts]).toEqual(['refused', []]);
      expect(said(run)).toContain('(cannot-start');
    },
  );

  test('a member that cannot connect anew can still be removed', async () => {
    const { cluster, effects } = await site();
    effects.apply('node003', 'blocks-peers');
    expect(said(await runOn(cluster, 'remove-member', { node: 'node003' }))).toBe('');
    expect(cluster.healthyVoters).toHaveLength(2);
  });

  test('a playbook that repairs one member after another is not stopped by the damage that it repairs', async () => {
    const { cluster, effects } = await site();
    for (const host of MEMBERS) effects.apply(host, 'blocks-peers');
    const run = await runOn(cluster, `- hosts: etcd_members\n  tasks: [{ command: ${TUNE} revert }]\n`);
    expect([run.outcome, effects.inForce.size]).toEqual(['done', 0]);
  });
});

describe('with any platform', () => {
  async function site(voters = 3) {
    const cluster = await memoryCluster({ platform: 'systemd', voters });
    return { cluster, effects: withHiddenEffects(cluster) };
  }
  const copyTo = (dest: string) => `- hosts: etcd_members\n  tasks: [{ copy: { dest: ${dest}, content: new } }]\n`;

  test('neither rescue nor ignore_errors lets a harmful command reach the next member', async () => {
    const { cluster, effects } = await site();
    const tasks = `[{ block: [{ command: ${TUNE} blocks-peers, ignore_errors: true }], rescue: [{ debug: { msg: on } }] }]`;
    const run = await runOn(cluster, `- hosts: etcd_members\n  tasks: ${tasks}\n`);
    expect([run.outcome, effects.ranOn]).toEqual(['refused', ['node001']]);
  });

  test('a resume checks the harmed member again, and continues once it is repaired', async () => {
    const { cluster, effects } = await site();
    const refused = await runOn(cluster, tunePlaybook('blocks-peers'));
    const again = await refused.resume();
    expect([again.outcome, effects.ranOn]).toEqual(['refused', ['node001']]);
    effects.revert('node001');
    await again.resume();
    expect(effects.ranOn).toEqual(['node001', 'node002']);
  });

  test('--allow member-harmed accepts the harm', async () => {
    const { cluster, effects } = await site();
    const run = await runOn(cluster, tunePlaybook('blocks-clients'), {}, { allow: ['member-harmed'] });
    expect([run.outcome, effects.ranOn]).toEqual(['done', MEMBERS]);
  });

  test('tasks that follow each other on one host count as one change', async () => {
    const { cluster } = await site();
    const tasks = `[{ command: ${TUNE} blocks-peers }, { command: ${TUNE} revert }]`;
    expect(said(await runOn(cluster, `- hosts: etcd_members\n  serial: 1\n  tasks: ${tasks}\n`))).toBe('');
  });

  test('without curl, the run says so once and relies on the other checks', async () => {
    const { cluster, effects } = await site();
    effects.hasCurl = false;
    const run = await runOn(cluster, tunePlaybook('harmless'));
    expect([run.outcome, warningsOf(run)]).toEqual([
      'done',
      [expect.stringContaining('cannot be tested (curl is not installed)')],
    ]);
    expect((await runOn(cluster, tunePlaybook('tiny-quota'))).outcome).toBe('refused');
  });

  test('a file that etcd reads reaches only one member if it harms that one', async () => {
    const { cluster, effects } = await site();
    const keyOf = (host: string) => cluster.machine(host).etcdFlags.get('peer-trusted-ca-file') ?? '';
    const written = () => MEMBERS.filter(host => cluster.machine(host).disk.text(keyOf(host)) === 'new');
    const at: AtMoment = () => {
      for (const host of written()) effects.apply(host, 'blocks-peers');
      return undefined;
    };
    const run = await runOn(cluster, copyTo(keyOf('node001')), {}, { at });
    expect([run.outcome, written().length]).toEqual(['refused', 1]);
  });

  test('files that etcd does not read are written to all members at once, without a test of connections', async () => {
    const { cluster, effects } = await site();
    const run = await runOn(cluster, copyTo('/etc/motd'));
    const order = run.events.flatMap(event =>
      'where' in event && ['changing', 'ended'].includes(event.type) ? event.type : [],
    );
    expect([run.outcome, effects.probes]).toEqual(['done', 0]);
    expect(order).toEqual(['changing', 'changing', 'changing', 'ended', 'ended', 'ended']);
  });

  test('a new alarm fails a run that has only copied a file, and an old one does not', async () => {
    const { cluster, effects } = await site();
    const at: AtMoment = moment => {
      if (!('event' in moment) || moment.event.type !== 'ended') return undefined;
      for (const host of MEMBERS) effects.apply(host, 'tiny-quota');
      cluster.write();
      for (const host of MEMBERS) effects.revert(host);
      return undefined;
    };
    const run = await runOn(cluster, copyTo('/etc/motd'), {}, { at });
    expect([run.error?.code, said(run)]).toEqual(['cluster-harmed', expect.stringContaining('NOSPACE')]);
    expect((await runOn(cluster, copyTo('/etc/issue'))).outcome).toBe('done');
  });

  test('a loss of fault tolerance that was allowed or declared does not fail the run', async () => {
    const stop = '- hosts: node001\n  tasks: [{ systemd_service: { name: etcd, state: stopped } }]\n';
    expect(said(await runOn((await site(1)).cluster, stop, {}, { allow: ['quorum-lost'] }))).toBe('');
    const declared = `- hosts: node003\n  lowers_fault_tolerance: true\n  tasks: [{ command: ${TUNE} stops }]\n`;
    expect(said(await runOn((await site()).cluster, declared))).toBe('');
  });

  describe('a lost quorum', () => {
    const script = (host: string, keyword = '') =>
      `- hosts: ${host}\n${keyword}  tasks: [{ command: ${TUNE} stops }]\n`;
    const KEYWORD = '  lowers_fault_tolerance: true\n';

    /** The script on node003 also stops node002. */
    async function stopTwoOfThree(playbook: string, allow: readonly string[]) {
      const { cluster, effects } = await site();
      const at: AtMoment = () => void (effects.ranOn.length > 0 && effects.apply('node002', 'stops'));
      return await runOn(cluster, playbook, {}, { at, allow });
    }

    test.each([
      ['lowers_fault_tolerance', KEYWORD, []],
      ['--allow voter-down', '', ['voter-down']],
      ['--allow member-harmed', '', ['member-harmed']],
    ])('fails the run despite %s', async (_, keyword, allow) => {
      const run = await stopTwoOfThree(script('node003', keyword), allow);
      expect([run.outcome, run.error?.code]).toEqual(['failed', 'fault-tolerance-lost']);
      expect(run.error?.hint).toContain('--allow quorum-lost');
    });

    test('of a single member fails the run, even if another play declares a loss of fault tolerance', async () => {
      const harmless = `- hosts: headnode\n${KEYWORD}  tasks: [{ debug: { msg: hello } }]\n`;
      const run = await runOn((await site(1)).cluster, harmless + script('node001'));
      expect([run.outcome, run.error?.code]).toEqual(['failed', 'fault-tolerance-lost']);
    });

    test.each([KEYWORD, ''])('does not fail the run with --allow quorum-lost', async keyword => {
      expect(said(await stopTwoOfThree(script('node003', keyword), ['quorum-lost']))).toBe('');
    });
  });

  test('the run fails if a command has stopped the only member', async () => {
    const run = await runOn((await site(1)).cluster, tunePlaybook('stops'));
    expect([run.outcome, run.error?.code]).toEqual(['failed', 'fault-tolerance-lost']);
  });

  test('after Ctrl-C, the run still checks the member that it was changing', async () => {
    const { cluster, effects } = await site();
    const at: AtMoment = () => (effects.ranOn.length > 0 ? 'stop' : undefined);
    const run = await runOn(cluster, tunePlaybook('blocks-peers'), {}, { at });
    expect([run.outcome, effects.ranOn]).toEqual(['interrupted', ['node001']]);
    expect(warningsOf(run)).toEqual([expect.stringContaining('(member-harmed)')]);
  });
});

test('a playbook that first repairs the connections of a member may then restart its peer', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
  withHiddenEffects(cluster).apply('node002', 'blocks-peers');
  const tasks = `[{ command: ${TUNE} revert, delegate_to: node002 }, { systemd_service: { name: etcd, state: restarted } }]`;
  expect(said(await runOn(cluster, `- hosts: node003\n  tasks: ${tasks}\n`))).toBe('');
});
