// The cases in which a run does not watch or prove the members.
import { expect, test, vi } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { proveBeforeStopping } from '../../../src/runner/safety/proof/prove-members.ts';
import { TUNE, withHiddenEffects } from '../../playbooks/proof/hidden-effects.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const onFirstNode = task => `- hosts: node001\n  tasks: [${task}]\n`;

test('check mode leaves no voter watched', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 1 });
  const effects = withHiddenEffects(cluster);
  const task = `{ command: ${TUNE} harmless, check_mode: false, changed_when: false }`;
  const { events } = await runOn(cluster, onFirstNode(task), {}, { check: true });
  expect([effects.ranOn, events.filter(({ type }) => type === 'watching')]).toEqual([['node001'], []]);
});

test('a run says that it has not checked a cluster that it could not read', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 1 });
  cluster.machine('node001').stop();
  const { events } = await runOn(cluster, onFirstNode('{ copy: { dest: /etc/motd, content: new } }'));
  const warnings = events.filter(({ type }) => type === 'warning');
  expect(warnings).toMatchObject([{ message: expect.stringContaining('was not checked') }]);
});

test.each([
  ['first', 1, undefined],
  ['second', 0, { kind: 'interrupted' }],
])('after the %s Ctrl-C, the members are compared %d times', async (_, times, fault) => {
  const compare = vi.fn();
  await proveBeforeStopping({
    halted: () => fault,
    commandWatch: { compare },
    history: { examined: [] },
  });
  expect(compare).toHaveBeenCalledTimes(times);
});
