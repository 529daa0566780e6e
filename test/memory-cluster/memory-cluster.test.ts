// The properties of the in-memory cluster on which tests rely. test/e2e/full/bench/memory-cluster.test.ts checks its
// model of etcd against real members.
import { expect, test } from 'vitest';
import { ETCD_UNIT } from '../../src/memory-cluster/machine.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { clusterOf } from '../support/memory-cluster/states.ts';

const playbookOf = (...tasks: readonly string[]): string => `- hosts: node004\n  tasks: [${tasks.join(', ')}]\n`;

test.each([
  ['a program', 'uptime'],
  ['an option', 'ls --sort=size /tmp'],
  ['a script', 'sh -c id'],
])('%s that the in-memory cluster cannot simulate fails the test, even with ignore_errors', async (_, command) => {
  const running = runOn(await clusterOf('one'), playbookOf(`{ command: ${command}, ignore_errors: true }`));
  await expect(running).rejects.toThrow(
    new RegExp(`the in-memory cluster cannot run this on node004 .*: ${command}$`, 's'),
  );
});

test.each([
  ['ls --sort=size /tmp', 'ls lacks the option --sort'],
  ['ls -AZ /tmp', 'ls lacks the option -Z'],
  ['rsync --delete=all /tmp/ /etc/', 'rsync lacks the option --delete with a value'],
])('the error for `%s` names the program and the option that the in-memory cluster lacks', async (command, lack) => {
  await expect(runOn(await clusterOf('one'), playbookOf(`{ command: ${command} }`))).rejects.toThrow(lack);
});

test('a killed run changes nothing more, and its resume does the rest', async () => {
  const cluster = await clusterOf('one');
  const { disk } = cluster.machine('node004');
  const playbook = playbookOf('{ directory: { path: /tmp/one } }', '{ directory: { path: /tmp/two } }');
  const killed = await runOn(cluster, playbook, {}, { at: () => (disk.find('/tmp/one') ? 'kill' : undefined) });
  await cluster.pass(60);
  expect([killed.outcome, disk.names('/tmp')]).toEqual(['killed', ['one']]);
  expect([(await killed.resume()).outcome, disk.names('/tmp')]).toEqual(['done', ['one', 'two']]);
});

test('the simulated BCM acts only while the test advances the clock', async () => {
  const cluster = await clusterOf('three');
  cluster.machine('node003').stop(ETCD_UNIT);
  // A clock that advanced by itself would move far during this real work.
  await runOn(await clusterOf('one'), 'verify');
  expect(cluster.healthyVoters).toHaveLength(2);
  await cluster.pass(30);
  expect(cluster.healthyVoters).toHaveLength(3);
});
