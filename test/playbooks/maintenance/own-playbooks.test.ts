import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { reportOf } from '../../../src/cli/report/report.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { readEtcd, writeEtcd } from '../../../src/sdk/custom/etcdctl.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';
import { etcdctl, etcdStubsOn, NODE1 } from '../../support/etcd-stubs.ts';
import { runOn, stageOn } from '../../support/memory-cluster/runs.ts';
import { said, watch } from './watch.ts';

const page = readFileSync(new URL('../../../docs/writing-playbooks.md', import.meta.url), 'utf8');
const [, example = ''] = /## One member after the other.*?```yaml\n(.*?)```/s.exec(page) ?? [];
const three = () => memoryCluster({ voters: 3, platform: 'systemd' });

describe("the manual's rolling example", () => {
  test('leaves the spare hosts alone, and moves leadership once', async () => {
    const cluster = await three();
    await runOn(cluster, 'move-leader', { to: 'node002' });
    const watched = watch(cluster);
    expect(said(await runOn(cluster, example, {}, watched))).toBe('');
    expect(watched.starts).toEqual(['node001', 'node003', 'node002']);
    expect(watched.leaders).toHaveLength(2);
  });

  test('is resumed in the same order after leadership has moved', async () => {
    const cluster = await three();
    const watched = watch(cluster);
    const at: AtMoment = moment => watched.at(moment) ?? (watched.leaders.length > 1 ? 'kill' : undefined);
    const killed = await runOn(cluster, example, {}, { at });
    await cluster.pass(10);
    expect([killed.outcome, (await killed.resume(watched)).outcome]).toEqual(['killed', 'done']);
    expect(watched.starts).toEqual(['node002', 'node003', 'node001']);
  });
});

test('a host pattern can exclude the group of the members', async () => {
  const { commands } = await runOn(await three(), '- hosts: etcd:!etcd_members\n  tasks: [{ command: wall }]\n');
  expect(commands.filter(command => command.endsWith('wall')).toSorted()).toEqual(['node004: wall', 'node005: wall']);
});

test('the order of the members does not depend on the leader, so that a file which lists them stays the same', async () => {
  const cluster = await three();
  const play = `- { hosts: etcd_members, tasks: [copy: { dest: /etc/peers, content: "{{ ansible_play_hosts | join(' ') }}" }] }\n`;
  await runOn(cluster, 'move-leader', { to: 'node002' });
  await runOn(cluster, play);
  expect(cluster.machine('node001').disk.text('/etc/peers')).toBe('node001 node002 node003');
});

test('custom modules reach the cluster with etcdctl, and a probe cannot write', async () => {
  const answers = {
    ...etcdStubsOn('node001', { members: [NODE1] }),
    [etcdctl(['node001'], 'get a', 10)]: 'a\n1\n',
    [etcdctl(['node001'], 'put a 2', 10)]: { code: 1, stderr: 'Error: no space' },
  };
  const { host } = scriptedHost({
    name: '',
    params: {},
    groups: { etcd: ['node001'] },
    hosts: { headnode: {}, node001: { answers } },
    expect: {},
  });
  expect(await readEtcd(host, ['get', 'a'])).toBe('a\n1\n');
  await expect(readEtcd(host, ['put', 'a', '2'])).rejects.toThrow('cannot be used to read');
  await expect(writeEtcd(host, ['put', 'a', '2'])).rejects.toThrow('etcdctl put on node001: no space');
});

describe('defragment', () => {
  async function fragmented() {
    const cluster = await three();
    const stage = stageOn(cluster);
    await stage.fillHistory();
    await runOn(cluster, 'compact');
    return cluster;
  }
  const defragmented = ({ commands }: { commands: readonly string[] }) =>
    commands.filter(one => one.endsWith(' defrag'));

  test('defragments no member if one of them lacks the disk space', async () => {
    const cluster = await fragmented();
    cluster.machine('node001').disk.freeMb = 12;
    const run = await runOn(cluster, 'defragment');
    expect(said(run)).toContain('on node001 has 12 MiB free');
    expect(defragmented(run)).toEqual([]);
  });

  test('changes nothing if less than min_gain would be freed', async () => {
    const cluster = await fragmented();
    const run = await runOn(cluster, 'defragment', { min_gain: 100 });
    expect([said(run), run.events.filter(({ type }) => type === 'changing')]).toEqual(['', []]);
    expect(defragmented(await runOn(cluster, 'defragment', { min_gain: 50 }))).toHaveLength(3);
  });

  test("appears in the run's report, with all snapshots, the version, the cluster ID and commands that can be pasted", async () => {
    const tasks =
      '[{ include_procedure: snapshot }, { include_procedure: defragment }, { name: Tell, command: { argv: [wall, a b] } }]';
    const { events } = await runOn(await fragmented(), `- hosts: headnode\n  tasks: ${tasks}\n`);
    const about = { playbook: '', inputs: {}, secrets: [], options: {}, inventory: { hosts: [] } };
    const report = reportOf(JSON.parse(JSON.stringify({ header: { run: '', about }, events })), false);
    expect(report.snapshots).toHaveLength(4);
    expect(JSON.stringify(report.membership)).not.toContain('restarts');
    expect(report.facts).toContainEqual({ label: 'Version of etcd', text: '3.4.23' });
    expect(report.facts).toContainEqual({ label: 'Cluster ID', text: expect.stringMatching(/^[\da-f]+$/) });
    expect(report.changes.at(-1)?.commands).toEqual([{ host: 'localhost', command: "wall 'a b'" }]);
    expect(report.timeline.map(({ title }) => title)).toContain('Tell, on localhost');
  });
});
