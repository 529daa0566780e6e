// `quorate runs` and `quorate snapshots`, typed after real runs on the in-memory cluster.
import { expect, test } from 'vitest';
import { renderRuns } from '../../../src/cli/output/runs.ts';
import { exit } from '../../../src/io/io.ts';
import { announce, playOn, projectWith } from '../../runner/recovery/commands/project.ts';

const namesIn = ({ said }) => [...said.matchAll(/^\d{8}-\d{6}-(.*)-\w{4} /gm)].map(([, name]) => name);

test('runs shows the nodes and notes, and is narrowed by playbook, node, note and date', async () => {
  const { type, cluster } = await projectWith(playOn('web', [announce('one')]));
  await type('run site.yml -i hosts.ini --note CHG-17');
  await type('run move-leader -i hosts.ini -e to=node003');
  await cluster.pass(2);
  await type('run rolling-restart -i hosts.ini --yes');
  const found = async (options: string) => namesIn(await type(`runs ${options}`));
  expect((await type('runs')).said).toMatch(/move-leader.* done +node003\n.*site.* done +node005 +CHG-17\n$/);
  expect(await found('--playbook site')).toEqual(['site']);
  expect(await found('--note chg')).toEqual(['site']);
  expect(await found('--node node003')).toEqual(['rolling-restart', 'move-leader']);
  expect(await found('--since 2030-01-01 --until 2030-01-01')).toHaveLength(3);
  expect(await found('--until 2029-12-31')).toEqual([]);
  expect((await type('runs --since 2030-01-02')).said).toContain('there are no such runs');
  expect(await type('runs --since 2030-02-30')).toMatchObject({
    exitCode: exit.usage,
    said: expect.stringContaining('must be a date'),
  });
});

test('a screen gets the newest runs that fit on it, and a pipe gets all', () => {
  const runs = Array.from({ length: 40 }, (_, i) => ({
    run: `20261225-2324${i + 10}-replace-failed-member-2cb8`,
    ...{ outcome: 'interrupted', user: 'root', host: 'headnode', begunAtMs: 0, lastAtMs: 141_000 },
    nodes: ['node003', 'node004'],
    note: i % 3 === 0 ? 'CHG-17: the disk of node003 has failed' : undefined,
  }));
  const screen = renderRuns(runs, undefined, 80, 24).trimEnd().split('\n');
  expect(screen.length).toBeLessThanOrEqual(22);
  expect(screen.filter(line => line.length > 80)).toEqual([]);
  expect(screen.join('\n')).toMatch(/232410.*node004\n {2}CHG-17: the disk of node003 has failed\n.*--all/s);
  expect(renderRuns(runs).trimEnd().split('\n')).toHaveLength(41);
});

test('snapshots begins with the schedule, or says that there is none', async () => {
  const { type, cluster } = await projectWith(playOn('web', []));
  const listing = async () => (await type('snapshots -i hosts.ini')).said;
  expect(await listing()).toMatch(/^schedule {2}none; to set one up: .*quorate run schedule-snapshots/);
  await type('run schedule-snapshots -i hosts.ini -e every=12 -e keep=7 -e keep_days=30 --yes');
  expect((await listing()).split('\n').slice(0, 4)).toEqual([
    'schedule  every 12 h, into /var/backups/etcd',
    'keeps     the newest 7, and the last of each of 30 days',
    'remote    none',
    expect.stringMatching(/^next {6}2030-01-01 12:00 UTC, in 11h/),
  ]);
  cluster.machine('node002').stop('etcd-snapshot-etcd.timer');
  expect(await listing()).toContain('never, because the timer is stopped');
});
