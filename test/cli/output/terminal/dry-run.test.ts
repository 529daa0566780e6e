import { expect, test } from 'vitest';
import { dryRunView } from '../../../../src/cli/output/terminal/dry-run.ts';
import { terminalView } from '../../../../src/cli/output/terminal/terminal.ts';
import type { RunEvent } from '../../../../src/core/event.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { stampEvents, where } from '../../../support/run-events.ts';
import { FakeTerminal } from '../../../support/screen.ts';

const name = '6.3 Start node002 through the overlay kube-default-etcd-learners, and wait for it';
const looking = ['  ⠋ dry run: 6.3 Start node002 through the…', '  Ctrl-C stops; nothing is changed', ''];

test("`plan` shows its current task within the terminal's width, and clears that line at the end", async () => {
  const [terminal, clock] = [new FakeTerminal(44), new ManualClock(0)];
  const view = dryRunView(terminal, { colour: false, clock, unicode: true });
  const events: RunEvent[] = [
    { type: 'run-started', run: 'r', playbook: 'p.yml', check: true, inputs: {}, hosts: ['headnode'] },
    { type: 'task-started', ...where(name), hosts: ['headnode'] },
    { type: 'run-ended', outcome: 'done', durationMs: 9, totals: {}, next: [] },
  ];
  const [begun, task, end] = stampEvents(events);
  for (const event of [begun, task]) if (event) view.event(event);
  await clock.advance(800);
  expect(terminal.text.split('\n')).toEqual(looking);
  if (end) view.event(end);
  await view.close?.();
  expect(terminal.text).toBe('');
  expect(clock.sleepers).toBe(0);
});

test('the dry run before a run shows its current task, and clears that line at the end', async () => {
  const [terminal, clock] = [new FakeTerminal(44), new ManualClock(0)];
  const view = terminalView(terminal, { colour: false, clock });
  for (const event of stampEvents([{ type: 'dry-run' }, { type: 'dry-run', at: name }])) view.event(event);
  await clock.advance(800);
  expect(terminal.text.split('\n')).toEqual(looking);
  await view.close();
  expect(terminal.text).toBe('');
});
