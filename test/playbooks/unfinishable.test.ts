// A shipped procedure makes no change if its dry run shows that it cannot be finished.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../src/memory-cluster/events.ts';
import { renameMembers } from '../support/cluster-events.ts';
import { type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';
import { said } from './maintenance/watch.ts';

const REPLACEMENT = { node: 'node003', replacement: 'node004' };
const changesOf = ({ events }: MemoryRun) => events.filter(({ type }) => type === 'changing');

/** node004 is a copy of the machine node001 on which etcd is switched off. */
async function withCopiedMachine(): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16' });
  const [original, copy] = [cluster.machine('node001'), cluster.machine('node004')];
  for (const [path, entry] of original.disk.below('/etc')) copy.disk.set(`/etc/${path}`, entry);
  copy.reloadUnits();
  return cluster;
}

test.each([
  ['replace-failed-member', REPLACEMENT],
  ['migrate-member', { from: 'node002', to: 'node004' }],
  ['add-member', { node: 'node004', even: true }],
])('%s does not begin if the new node is a copy of the machine of a member', async (playbook, inputs) => {
  const cluster = await withCopiedMachine();
  if (playbook === 'replace-failed-member') takeAway(cluster, 'node003');
  await cluster.pass(10);
  const run = await runOn(cluster, playbook, inputs);
  expect(said(run)).toContain('belongs to the member on node001');
  expect(changesOf(run)).toEqual([]);
});

describe('a failure in the dry run after the first change', () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-unfinishable-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  async function restartWith(text: string, allow: readonly string[] = []): Promise<MemoryRun> {
    const tasks = join(folder, `${text.length}.yml`);
    writeFileSync(tasks, text);
    return await runOn(
      await memoryCluster({ voters: 3, platform: 'systemd' }),
      'rolling-restart',
      { tasks },
      { allow },
    );
  }
  const ENDS_EARLY = "- meta: end_play\n  when: node == 'node003'\n";

  test('refuses the run if it is certain', async () => {
    const run = await restartWith(ENDS_EARLY);
    expect([run.outcome, changesOf(run)]).toEqual(['refused', []]);
    expect(run.events.at(-1)).toMatchObject({
      next: [expect.anything(), expect.stringContaining('--allow unfinishable')],
    });
  });

  test('does not refuse the resume of a run that has made changes', async () => {
    const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
    const restart = node => ({ systemd_service: { name: 'etcd', state: 'restarted' }, delegate_to: node });
    const play = {
      hosts: 'node001',
      tasks: [
        restart('node002'),
        { command: 'cat /etc/ready' },
        restart('node003'),
        // This error is certain, but only in the resume.
        { assert: { that: 'allowed_risks == []' } },
      ],
    };
    const run = await runOn(cluster, `${JSON.stringify([play])}\n`);
    expect(said(run)).toContain('/etc/ready');
    cluster.machine('node001').disk.writeText('/etc/ready', 'yes');

    const resumed = await run.resume({ allow: ['leader'] });

    expect(resumed.outcome).toBe('failed');
    expect(resumed.commands).toContainEqual(expect.stringMatching(/^node003: .*systemctl restart/));
  });

  test('does not refuse the run with --allow unfinishable', async () => {
    const run = await restartWith(ENDS_EARLY, ['unfinishable']);
    expect(run.outcome).toBe('failed');
    expect(run.commands.filter(command => command.includes('systemctl restart'))).toHaveLength(1);
  });

  test("refuses nothing if a user's task has failed, which may only be unfit for a dry run", async () => {
    expect(said(await restartWith('- fail: { msg: unfit }\n  when: check_mode\n'))).toBe('');
  });

  test("refuses nothing if a user's command comes first, whose effect is unknown", async () => {
    expect(said(await restartWith('- command: wall\n- meta: end_play\n  when: check_mode\n'))).toBe('');
  });
});

test.each([
  ['remove-member', { node: 'node003' }],
  ['replace-failed-member', { ...REPLACEMENT, despite_data: true }],
])('%s is planned to its end for a member that was stopped, but not disabled', async (playbook, inputs) => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  cluster.machine('node003').stop();
  await cluster.pass(10);
  expect(said(await runOn(cluster, playbook, inputs, { check: true }))).toBe('');
  expect(said(await runOn(cluster, playbook, inputs))).toBe('');
});

test('a replacement whose member would have the name of another is refused before the removal', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  renameMembers(cluster, { node002: 'node004' });
  takeAway(cluster, 'node003');
  await cluster.pass(10);
  const run = await runOn(cluster, 'replace-failed-member', REPLACEMENT);
  expect([run.outcome, changesOf(run)]).toEqual(['refused', []]);
  expect(said(run)).toMatch(/\(unfinishable\).*another member has the name node004/);
});
