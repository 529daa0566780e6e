// BCM starts an etcd again whose unit was stopped, and both the plan and `quorate test` say so.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { playOf, projectWith } from './project.ts';

const STOP = 'systemd_service: { name: etcd, state: stopped }';
const START = ['systemd_service: { name: etcd, state: started }', 'wait_for_member: { name: node003 }'];
const WARNING = /stops etcd on node003, but BCM starts it again.*`cmsh_overlay`/;

const [, GOOD_EXAMPLE] = readFileSync('test/cases/lint/live-data.txt', 'utf8').split('=== good play.yml\n');

async function warningsOfPlan(platform, playbook) {
  const { events } = await runOn(await memoryCluster({ platform, voters: 3 }), playbook, {}, { check: true });
  return events.flatMap(({ type, message }) => (type === 'warning' ? message : [])).join('\n');
}

test.each([STOP, 'service: { name: etcd, state: stopped }', 'command: systemctl stop etcd'])(
  'under BCM, the plan warns of `%s`',
  async stop => expect(await warningsOfPlan('bcm', playOf('node003', stop, ...START))).toMatch(WARNING),
);

test.each([
  ['a stop under systemd', 'systemd', playOf('node003', STOP, ...START)],
  ['a restart', 'bcm', playOf('node003', 'systemd_service: { name: etcd, state: restarted }')],
  ['a stop after the role was taken away', 'bcm', `${GOOD_EXAMPLE}    - { ${STOP}, delegate_to: node003 }\n`],
])('the plan does not warn of %s', async (_, platform, playbook) => {
  expect(await warningsOfPlan(platform, playbook)).not.toContain('starts it again');
});

test('--strict accepts a stop under BCM that the next task ends', async () => {
  const here = await projectWith(playOf('node003', STOP, ...START), 'given: { platform: bcm }');
  expect((await here.quorate('test', '--strict')).said).toContain('1 passed, 0 failed');
});

test('--strict does not accept that a member stays stopped under BCM while its files are read', async () => {
  const read = 'slurp: { src: /var/lib/etcd/member/snap/db }';
  const here = await projectWith(playOf('node003', STOP, read, ...START), 'given: { platform: bcm }');
  const { said } = await here.quorate('test');
  expect(said).toMatch(WARNING);
  expect(said).toContain('1 passed');
  expect((await here.quorate('test', '--strict')).said).toContain('accept: ["stays-stopped"]');
});

test("lint's good example of live-data keeps its member stopped under BCM", async () => {
  const cluster = await memoryCluster({ platform: 'bcm', voters: 3 });
  expect((await runOn(cluster, GOOD_EXAMPLE)).error).toBeUndefined();
  await cluster.pass(300);
  expect(cluster.healthyVoters.map(({ host }) => host.name).toSorted()).toEqual(['node001', 'node002']);
});
