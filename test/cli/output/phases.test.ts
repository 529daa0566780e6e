import { describe, expect, test } from 'vitest';
import type { Detail } from '../../../src/cli/output/detail.ts';
import { plainView } from '../../../src/cli/output/plain.ts';
import { terminalView } from '../../../src/cli/output/terminal/terminal.ts';
import type { RunEvent } from '../../../src/core/event.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { halfWay, single, stampEvents, where } from '../../support/run-events.ts';
import { FakeTerminal } from '../../support/screen.ts';

type Ended = Extract<RunEvent, { type: 'ended' }>;

const PLAY: RunEvent = { type: 'play-started', play: 'p', name: 'Play', hosts: ['headnode'] };
const DONE = { type: 'run-ended', outcome: 'done', durationMs: 9, totals: {}, next: [] } as const;

const at = (phase: string | undefined, name: string) => ({ ...where(name), ...(phase ? { phase } : {}) });
const begun = (phase: string | undefined, name: string): RunEvent => ({
  type: 'task-started',
  ...at(phase, name),
  hosts: ['headnode'],
});
const step = (phase: string | undefined, name: string, end: Partial<Ended> = {}): RunEvent[] => [
  begun(phase, name),
  { type: 'ended', where: at(phase, name), status: 'ok', durationMs: 500, changes: [], result: {}, ...end },
];

const condition = { text: 'node not in seen', place: 'add.yml:3:7', values: {} };
const RUN: readonly RunEvent[] = [
  PLAY,
  ...step('Check the cluster', 'Is it healthy?', { answer: 'yes' }),
  ...step('Check the cluster', 'Is it old?', { answer: 'no' }),
  ...step('Add node001', 'Add it', { status: 'skipped', condition }),
  ...step('Add node002', 'Promote it', { status: 'changed', changes: [{ what: 'role', after: 'voter' }] }),
  ...step('Add node002', 'Tell', { text: 'restart the API servers' }),
  ...step(undefined, 'My own task'),
];

function start(detail: Detail = {}) {
  const terminal = new FakeTerminal(60);
  const clock = new ManualClock(0);
  const view = terminalView(terminal, { colour: false, clock, ...detail });
  const send = async (...events: readonly RunEvent[]) => {
    for (const event of events) view.event({ ...event, sequence: 1, atMs: clock.now() });
    await new Promise(resolve => setImmediate(resolve));
  };
  return { terminal, clock, view, send };
}

async function lastFrame(events: readonly RunEvent[], detail: Detail = {}): Promise<string> {
  const { terminal, view, send } = start(detail);
  await send(...events);
  await view.close();
  return terminal.text;
}

describe('at a terminal', () => {
  test("a finished phase collapses to one line with its messages, and the user's own tasks stay visible", async () => {
    expect(await lastFrame(RUN)).toBe(`
Play  headnode
  ✔ Check the cluster                                  1.0s
  ● Add node002                             changed    1.0s
    restart the API servers
  ✔ My own task                                        0.5s
`);
  });

  test('a run that its first checks stop shows the members once, as they are at its end', async () => {
    const events = [
      { type: 'membership', moment: 'before', view: single },
      { type: 'dry-run', hasFailed: true },
      { type: 'membership', moment: 'before', view: single },
      PLAY,
      { type: 'membership', moment: 'after', view: halfWay },
      { ...DONE, outcome: 'failed' },
    ];
    const text = await lastFrame(events, { brief: { playbook: 'add-member' } });
    expect(text.match(/node001 \(leader\)/g)).toHaveLength(1);
    expect(text).toContain('node002 (learner)');
  });

  test.each([
    ['fails', step(undefined, 'Check', { status: 'failed', error: { code: 'task-failed', message: 'no' } }), 'failed'],
    ['succeeds', step(undefined, 'Check'), 'done'],
  ])('a run in check mode that %s shows the members once', async (_, steps, outcome) => {
    const events = [
      { type: 'run-started', check: true, run: 'r', playbook: 'add-member', inputs: {}, hosts: ['headnode'] },
      { type: 'membership', moment: 'before', view: single },
      PLAY,
      ...steps,
      { type: 'planned-changes', steps: [] },
      { ...DONE, outcome },
    ];
    const text = await lastFrame(events, { brief: { playbook: 'add-member', givenInputs: [] } });
    expect(text.match(/node001 \(leader\)/g)).toHaveLength(1);
  });

  test('-v shows checks and skipped tasks below their phases', async () => {
    const text = await lastFrame(RUN, { verbose: 1 });
    expect(text).toMatch(/^ {2}Check the cluster\n {4}✔ Is it healthy\? +yes/m);
    expect(text).toContain('`when: node not in seen` is false');
  });

  test('with --diff, the changes of a finished phase stay visible', async () => {
    expect(await lastFrame(RUN, { patch: () => ['+voter'] })).toMatch(/● Promote it.*\n +role: voter\n +\+voter\n/);
  });

  test('a running phase shows its step and what that waits for, and a warning does not wait for its end', async () => {
    const { terminal, clock, send } = start();
    await send(PLAY, ...step('Add node002', 'Add it'));
    await clock.advance(4_000);
    const progress = { text: '812 revisions behind', fraction: 0.5 };
    await send(begun('Add node002', 'Catch up'), { type: 'progress', where: at('Add node002', 'Catch up'), progress });
    await send({ type: 'warning', message: 'the disk is slow' });
    await clock.advance(2_000);
    expect(terminal.text).toMatch(
      /warning: the disk is slow\n {2}. Add node002 +6s\n {4}. Catch up +2s\n {6}812 revisions behind +━+╌+ 50%\n/,
    );
  });

  test('a prompt appears after the messages that its phase has produced so far', async () => {
    const { terminal, view, send } = start();
    await send(PLAY, ...step('Restore', 'Tell', { text: '9 writes will be lost' }), begun('Restore', 'Ask'));
    await view.quiet(async () => expect(terminal.text).toContain('9 writes will be lost\n'));
    await view.close();
    expect(terminal.text.match(/will be lost/g)).toHaveLength(1);
  });

  test('a failed phase names its step, and the cause is said once', async () => {
    const error = { code: 'timed-out', message: 'node002 did not start' } as const;
    const failed = step('Add node002', 'Start it', { status: 'failed', error });
    const text = await lastFrame([PLAY, ...failed, { ...DONE, outcome: 'failed', error }]);
    expect(text).toMatch(/✖ Add node002 +failed.*\n {4}✖ Start it +failed/);
    expect(text.match(/did not start/g)).toHaveLength(1);
  });

  test('a phase that is interrupted between two steps does not look complete', async () => {
    const text = await lastFrame([PLAY, ...step('Add node002', 'Add it'), { ...DONE, outcome: 'interrupted' }]);
    expect(text).toMatch(/■ Add node002 +interrupted/);
  });
});

describe('in a log', () => {
  function logOf(events: readonly RunEvent[], detail: Detail = {}): string[] {
    const lines: string[] = [];
    const view = plainView(text => lines.push(...text.trimEnd().split('\n')), detail);
    for (const event of stampEvents(events)) view.event(event);
    return lines.map(line => line.slice('00:00:00 '.length).replace(/ +/, ' '));
  }

  test("phases, changes, messages and the user's own tasks are all listed", () => {
    expect(logOf(RUN)).toEqual([
      'play Play [headnode]',
      'phase Check the cluster',
      'phase Add node002',
      'changed Promote it (500ms)',
      'ok Tell (500ms)',
      ' restart the API servers',
      'task My own task [headnode]',
      'ok headnode: My own task (500ms)',
    ]);
  });

  test('a long wait is mentioned when there is news, and once a minute otherwise', () => {
    const waits = (text: string, seconds: number): RunEvent[] =>
      Array(seconds).fill({ type: 'progress', where: at('Add', 'Start it'), progress: { text } });
    const log = logOf([begun('Add', 'Start it'), ...waits('no unit', 75), ...waits('starting', 10)]);
    expect(log).toEqual([
      'phase Add',
      ...['no unit (10s)', 'no unit (1m 10s)', 'starting (1m 20s)'].map(text => `waiting Start it: ${text}`),
    ]);
  });

  test('-v shows every task', () => {
    expect(logOf(RUN, { verbose: 1 })).toContain('skipped headnode: Add it (500ms)');
  });
});
