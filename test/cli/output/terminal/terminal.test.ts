import { describe, expect, test } from 'vitest';
import { terminalView } from '../../../../src/cli/output/terminal/terminal.ts';
import type { RunEvent } from '../../../../src/core/event.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { goodRun, promotes, stampEvents, stoppedRun, where } from '../../../support/run-events.ts';
import { FakeTerminal } from '../../../support/screen.ts';

const BEGIN_MS = Date.UTC(2026, 10, 23, 10, 42, 15);

function start(options: { columns?: number; colour?: boolean; unicode?: boolean } = {}) {
  const { columns = 80, colour = false, unicode = true } = options;
  const terminal = new FakeTerminal(columns);
  const clock = new ManualClock(BEGIN_MS);
  const view = terminalView(terminal, { colour, clock, unicode });
  let sequence = 0;
  const send = async (...events: RunEvent[]) => {
    for (const event of events) {
      sequence += 1;
      view.event({ ...event, sequence, atMs: clock.now() });
      await new Promise(resolve => setImmediate(resolve));
    }
  };
  return { terminal, clock, view, send };
}

const play = (...hosts: string[]): RunEvent => ({ type: 'play-started', play: 'p', name: 'Play', hosts });
const begun = (name: string, ...hosts: string[]): RunEvent => ({ type: 'task-started', ...where(name), hosts });
const ended = { type: 'ended', status: 'ok', durationMs: 300, changes: [], result: {} } as const;

describe('the last frame of the terminal view', () => {
  test.each([
    ['good', goodRun],
    ['stopped', stoppedRun],
  ])('of a %s run matches its snapshot', async (name, run) => {
    const { terminal, clock, view } = start({ columns: 100 });
    for (const event of stampEvents(run)) {
      view.event(event);
      await clock.advance(1_000);
    }
    await view.close();
    await expect(terminal.text).toMatchFileSnapshot(`expected/terminal-${name}.txt`);
    expect(clock.sleepers).toBe(0);
  });

  test('is the same if all events arrive at once', async () => {
    const { terminal, view } = start({ columns: 100 });
    for (const event of stampEvents(goodRun)) view.event(event);
    await view.close();
    await expect(terminal.text).toMatchFileSnapshot('expected/terminal-good.txt');
  });

  test.each([
    ['has run on its first host', [{ ...ended, where: where('once', { host: 'a' }) }]],
    ['takes the result of an earlier batch', []],
  ])('calls no host interrupted if a task with `run_once` %s', async (_, ends) => {
    const { terminal, view, send } = start();
    await send(play('a', 'b'), { ...begun('once', 'a', 'b'), once: true }, ...ends, goodRun.at(-1));
    await view.close();
    expect(terminal.text).not.toContain('interrupted');
    expect(terminal.text.includes('once')).toBe(ends.length > 0);
  });

  test('uses only ASCII for tasks and progress if the terminal lacks Unicode', async () => {
    const { terminal, view, send } = start({ unicode: false });
    await send(play('a'), begun('look', 'a'), { ...ended, where: where('look', { host: 'a' }) });
    await send(begun('wait', 'a'), {
      type: 'progress',
      where: where('wait', { host: 'a' }),
      progress: { text: 'x', fraction: 0.5 },
    });
    await view.close();
    expect(terminal.text).toMatch(/^[\n -~]*$/);
  });
});

describe('during a run, the terminal view', () => {
  test('shows the subject, the progress and the duration of a wait', async () => {
    const { terminal, clock, send } = start();
    await send(play('headnode'), begun('6.4 node002 is in sync', 'headnode'));
    const progress = { text: 'node002 is 812 revisions behind', fraction: 0.5 };
    await send({ type: 'progress', where: where('6.4 node002 is in sync'), progress });
    await clock.advance(12_000);
    await expect(terminal.text).toMatchFileSnapshot('expected/terminal-waiting.txt');
  });

  test('counts down to the next try', async () => {
    const { terminal, clock, send } = start();
    await send(play('headnode'), begun('look', 'headnode'));
    await send({ type: 'retry', where: where('look'), attempt: 1, attempts: 3, waitMs: 5_000, because: 'not there' });
    await clock.advance(2_000);
    expect(terminal.text).toContain('    try 2 of 3 in 3s; not there\n');
  });

  test('keeps the attempt and the limit in sight, however long the reason is', async () => {
    const { terminal, clock, send } = start({ columns: 40 });
    const text = 'a very long reason '.repeat(20);
    await send(play('headnode'), begun('look', 'headnode'));
    await send({ type: 'retry', where: where('look'), attempt: 1, attempts: 3, waitMs: 0, because: text });
    await send({ type: 'progress', where: where('look'), progress: { text, limitMs: 3_600_000 } });
    await clock.advance(80);
    expect(terminal.text).toMatch(/\n {4}try 2 of 3; a very .*\n.*…, at most 1h\n/);
  });

  test('shows how long a task waits for its change to take effect', async () => {
    const { terminal, clock, send } = start();
    await send(play('headnode'), begun('look', 'headnode'));
    await clock.advance(7_000);
    await send({ type: 'settling', where: where('look'), limitMs: 300_000 });
    await clock.advance(3_000);
    expect(terminal.text).toMatch(/look +10s\n {4}waiting for the change to take effect \(3s so far, at most 5m\)\n/);
  });

  test('lists only the unfinished hosts of a task', async () => {
    const { terminal, clock, send } = start();
    await send(play('a', 'b', 'c'), begun('look', 'a', 'b', 'c'));
    await send({ ...ended, where: where('look', { host: 'b' }) });
    await clock.advance(1_000);
    await expect(terminal.text).toMatchFileSnapshot('expected/terminal-several.txt');
  });

  test.each([50, 500])("does not grow with %i hosts, and stays within the terminal's width", async count => {
    const hosts = Array.from({ length: count }, (_, i) => `host-with-a-rather-long-name-${i}`);
    const { terminal, clock, send } = start({ columns: 40 });
    await send(begun('a task with a name that does not fit into the width', ...hosts));
    await clock.advance(80);
    const lines = terminal.text.split('\n');
    expect(lines.length).toBeLessThan(21);
    expect(lines.slice(0, -2).every(line => [...line].length < 40)).toBe(true);
    expect(terminal.text).toContain(`and ${count - 5} more hosts`);
  });
});

describe('in the terminal view, a finished task', () => {
  test('on several hosts gets one line, plus one for each changed or failed host', async () => {
    const { terminal, view, send } = start();
    await send(play('a', 'b', 'c'), begun('look', 'a', 'b', 'c'));
    const error = { code: 'timed-out', message: 'took longer than 5 s', hint: 'look at it' } as const;
    await send(
      { ...ended, where: where('look', { host: 'a' }) },
      {
        ...ended,
        where: where('look', { host: 'b' }),
        status: 'changed',
        changes: [{ what: 'mode', before: '1', after: '2' }],
      },
      { ...ended, where: where('look', { host: 'c', on: 'd' }), status: 'failed', error },
    );
    await view.close();
    await expect(terminal.text).toMatchFileSnapshot('expected/terminal-ended-several.txt');
  });

  test('with a loop lists only its changed items', async () => {
    const { terminal, view, send } = start();
    const each = where('each');
    await send(play('headnode'), begun('each', 'headnode'));
    await send({ ...ended, where: { ...each, item: 'one' } });
    await send({ ...ended, where: { ...each, item: 'two' }, status: 'changed', changes: [{ what: 'w' }] });
    await send({ ...ended, where: each, status: 'changed', changes: [{ what: 'w' }] });
    await view.close();
    await expect(terminal.text).toMatchFileSnapshot('expected/terminal-loop.txt');
  });

  test('shows its verdict unless that is safe, its message, and the host that it was delegated to', async () => {
    const { terminal, view, send } = start({ colour: true });
    const far = where('stop', { on: 'node002' });
    await send(play('headnode'), begun('stop', 'headnode'), { type: 'judged', where: far, verdict: promotes });
    await send({ ...ended, where: far, status: 'changed', text: 'two\nlines\u001b[2J' });
    await view.close();
    expect(terminal.text).toContain('stop \u001b[2m· on node002\u001b[22m');
    expect(terminal.text).toContain(
      '    \u001b[33mfragile: two voters need both of them\u001b[39m\n    two\n    lines\n',
    );
  });

  test('is shown even if its start was never reported', async () => {
    const { terminal, view, send } = start();
    await send({ ...ended, where: where('left out', { host: 'a' }), status: 'skipped' });
    await view.close();
    expect(terminal.text).toMatch(/^ {2}○ left out · a +skipped\n$/);
  });
});

test('the terminal view does not redraw while a prompt is open', async () => {
  const { terminal, clock, view, send } = start();
  await send(play('headnode'), begun('look', 'headnode'));
  await clock.advance(80);
  const answer = await view.quiet(async () => {
    expect(terminal.text).toBe('\nPlay  headnode\n');
    const { writes } = terminal;
    await clock.advance(1_000);
    await clock.advance(1_000);
    expect(terminal.writes).toBe(writes);
    return 'yes';
  });
  expect(answer).toBe('yes');
  await clock.advance(80);
  expect(terminal.text).toContain('look');
  await view.close();
});

test.each([
  { isDeclined: true, message: 'any wording', word: 'Not confirmed' },
  { isDeclined: false, message: 'the user did not confirm', word: 'Interrupted' },
])(
  'the terminal view ends with “$word” depending on the answer at the prompt, not on the error message',
  async ({ isDeclined, message, word }) => {
    const { terminal, view, send } = start();
    if (isDeclined) await send({ type: 'declined', to: [] });
    const error = { code: 'interrupted', message } as const;
    await send({ type: 'run-ended', outcome: 'interrupted', durationMs: 0, totals: {}, error, next: [] });
    await view.close();
    expect(terminal.text.trim()).toBe(`${word}. Nothing was changed.`);
  },
);

test('a write error of the terminal view is thrown at the next event', async () => {
  const { terminal, view, send } = start();
  await send(play('headnode'), begun('look', 'headnode'));
  terminal.write = () => {
    throw new Error('no terminal any more');
  };
  await send({ ...ended, where: where('look') });
  await expect(send(begun('more', 'headnode'))).rejects.toThrow('no terminal any more');
  await view.close().catch(() => {});
});
