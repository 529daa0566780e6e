// What a person sees on a terminal of 80 by 24 when a run asks its question.
import { describe, expect, test } from 'vitest';
import { describeDestruction } from '../../../src/cli/output/destruction.ts';
import { describeLosses } from '../../../src/core/events/losses.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { type Inputs, runOn } from '../../support/memory-cluster/runs.ts';
import { titleOf } from '../scenario.ts';
import { usualScenarios } from '../scenarios.ts';
import { fitsInMemory, runsOn, staged } from '../staged.ts';
import { shownAfter } from './last-screen.ts';

const ROWS = 24;
const PLATFORMS = ['bcm', 'systemd', 'kubeadm'] as const;

/** Their warnings, or their fallback, take some more rows. What they destroy must still be on the screen. */
const TOO_LONG = /^(restore-cluster|replace-online-member by rsync)/;
const LONGEST = 34;

async function questionOf(cluster: MemoryCluster, playbook: string, inputs?: Inputs, allow?: readonly string[]) {
  const at = ({ event }) => (['planned-changes', 'changing'].includes(event?.type) ? 'kill' : undefined);
  const { events } = await runOn(cluster, playbook, inputs, { allow, at });
  const planned = events.findIndex(({ type }) => type === 'planned-changes');
  const { steps = [] } = events[planned] ?? {};
  const { all } = await shownAfter(events.slice(0, planned + 1), playbook);
  const question = `Go ahead with these ${steps.length} steps to ${describeLosses(steps)}? Type yes or no: `;
  const lines = [...all, 'Once confirmed, the run goes on…', question];
  const rows = lines.flatMap(line => line.match(/.{1,80}/g) ?? ['']);
  return { steps, rows, text: rows.join('\n') };
}

describe.each(PLATFORMS)('on %s', platform => {
  const scenarios = usualScenarios.filter(one => fitsInMemory(one) && runsOn(one, platform));
  test.each(scenarios.map(one => [titleOf(one), one]))('the question of %s fits', async (title, scenario) => {
    const { cluster, inputs } = await staged(scenario, platform);
    const { steps, rows, text } = await questionOf(cluster, scenario.playbook, inputs, scenario.allow);
    expect(rows.length, text).toBeLessThanOrEqual(TOO_LONG.test(title) ? LONGEST : ROWS);
    const screen = rows.slice(-ROWS).join(' ').replaceAll(/ +/g, ' ');
    for (const { verdict } of steps)
      expect(screen).toContain(describeDestruction(verdict.risk)?.split(';')[0] ?? 'Go ahead');
  });

  test.skipIf(platform === 'kubeadm')('a play with two tasks and a handler names each once', async () => {
    const play = `
- hosts: node001,node002,node003
  serial: 1
  gather_facts: false
  tasks:
    - { name: Write the banner, copy: { content: hello, dest: /etc/banner }, notify: Restart etcd }
    - { name: Write the contact, copy: { content: ann, dest: /etc/contact } }
  handlers:
    - { name: Restart etcd, systemd_service: { name: etcd, state: restarted } }
`;
    const { rows, text } = await questionOf(await memoryCluster({ voters: 3, platform }), play);
    expect(rows.length, text).toBeLessThanOrEqual(ROWS);
    for (const name of ['Write the banner', 'Write the contact', 'Restart etcd'])
      expect(text.split(name), text).toHaveLength(2);
  });
});
