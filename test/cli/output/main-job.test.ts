// The main job on the in-memory cluster, as a terminal of 80 × 24 and a log show it.
import { beforeAll, expect, test } from 'vitest';
import { plainView } from '../../../src/cli/output/plain.ts';
import { planView } from '../../../src/cli/output/plan.ts';
import { renderPlan } from '../../../src/cli/output/plan-text.ts';
import { terminalView } from '../../../src/cli/output/terminal/terminal.ts';
import type { StampedEvent } from '../../../src/core/event.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { FakeTerminal } from '../../support/screen.ts';

const brief = { playbook: 'extend-to-three', givenInputs: ['nodes'] };

async function mainJob(check: boolean): Promise<readonly StampedEvent[]> {
  const inputs = { nodes: ['node001', 'node002', 'node003'] };
  return (await runOn(await memoryCluster({ voters: 1 }), brief.playbook, inputs, { check })).events;
}

let events: readonly StampedEvent[];
beforeAll(async () => {
  events = await mainJob(false);
});

async function linesOf(shown: readonly StampedEvent[]): Promise<string[]> {
  const terminal = new FakeTerminal(80);
  const view = terminalView(terminal, { colour: false, clock: new ManualClock(0), brief });
  for (const event of shown) view.event(event);
  await view.close();
  return terminal.text.trimEnd().split('\n');
}

test('the output up to the confirmation prompt fits on a 24-line screen, with the command and the prompt', async () => {
  const confirmed = events.findIndex(({ type }) => type === 'confirmed');
  expect((await linesOf(events.slice(0, confirmed))).length).toBeLessThanOrEqual(24 - 3);
});

test("the phases and the summary fit on an 80 × 24 screen, with the shell's prompt", async () => {
  const lines = await linesOf(events);
  expect(lines.slice(-23).join('\n')).toMatch(/Check the cluster.*Add node002.*Add node003.*Verify.*done after/s);
  expect(lines.filter(line => [...line].length > 80)).toEqual([]);
});

test('the log of the main job has fewer than 60 lines, and no conditions or file positions', () => {
  let log = '';
  const view = plainView(text => (log += text), { brief });
  for (const event of events) view.event(event);
  expect(log.split('\n').length, log).toBeLessThan(60);
  expect(log).not.toMatch(/when:|\.yml/);
});

test('plan counts the steps that the run asks to confirm', async () => {
  const view = planView();
  for (const event of await mainJob(true)) view.event(event);
  const asked = events.find(event => event.type === 'confirmed')?.to.length;
  expect(renderPlan(view.report(), { brief })).toContain(`run asks to confirm ${asked} steps`);
});

test('the summary accounts for the steps that were confirmed', async () => {
  const lines = await linesOf(events);
  expect(lines).toContain('confirmed by --yes: 11 steps');
  expect(lines.at(-1)).toMatch(/: 11 changes were made$/);
});

test('the summary does not claim a planned step that changed nothing', async () => {
  const last = events.findLast(event => event.type === 'ended' && event.where.name === 'Promote node003');
  expect((await linesOf(events.filter(event => event !== last))).join(' ')).toContain(': 10 changes were made');
});

test('the summary does not call a planned step needless if its failure was ignored', async () => {
  const last = events.findLast(event => event.type === 'ended' && event.where.name === 'Promote node003');
  const ignored = { ...last, status: 'ignored', halfWay: true, error: { code: 'task-failed', message: 'no room' } };
  const text = (await linesOf(events.map(event => (event === last ? ignored : event)))).join(' ');
  expect(text).toMatch(/10 changes were made; 1 task failed partway; what it did is +unknown$/);
});

test('the identity key is announced below the plan, and not as a warning', async () => {
  let log = '';
  const view = plainView(text => (log += text), { brief });
  for (const event of events) view.event(event);
  for (const text of [log, (await linesOf(events)).join('\n')]) {
    expect(text).toMatch(/11\. {2}Promote node003.*writes the key quorate\/identity.*confirmed/s);
    expect(text).not.toMatch(/warning.*identity/);
  }
});
