import { describe, expect, test } from 'vitest';
import { jsonView } from '../../../src/cli/output/json.ts';
import { renderMembership } from '../../../src/cli/output/membership.ts';
import { plainView } from '../../../src/cli/output/plain.ts';
import { renderPlannedChanges } from '../../../src/cli/output/planned-changes.ts';
import { painter } from '../../../src/cli/output/text/paint.ts';
import type { RunEvent, StampedEvent, View } from '../../../src/core/event.ts';
import {
  goodRun,
  halfWay,
  quorumStatusOf,
  refuses,
  single,
  stampEvents,
  stoppedRun,
  three,
  where,
} from '../../support/run-events.ts';

function shown(make: (write: (text: string) => void) => View, events: readonly StampedEvent[]): string {
  let text = '';
  const view = make(t => {
    text += t;
  });
  for (const event of events) view.event(event);
  return text;
}

const plain = (...events: RunEvent[]) => shown(plainView, stampEvents(events));
const looked = where('look');

describe('plain log lines', () => {
  test('of a successful run match their snapshot', async () => {
    await expect(shown(plainView, stampEvents(goodRun))).toMatchFileSnapshot('expected/plain-good.txt');
  });

  test("of an interrupted run show the finished and interrupted tasks, the cluster's state and the next command", async () => {
    await expect(shown(plainView, stampEvents(stoppedRun))).toMatchFileSnapshot('expected/plain-stopped.txt');
  });

  test('of a failure have its code, place and hint', () => {
    const error = {
      code: 'no-quorum',
      message: 'no quorum:\nnode002 is down',
      place: 'x.yml:12:7',
      hint: 'start it',
    } as const;
    const ended = { durationMs: 5, changes: [], result: {} };
    expect(plain({ type: 'ended', where: looked, status: 'failed', error, ...ended })).toBe(
      [
        '10:42:15 failed      headnode: look (5ms)',
        '                     no quorum:',
        '                     node002 is down [no-quorum] at x.yml:12:7',
        '                     → start it',
        '',
      ].join('\n'),
    );
  });

  test('hold no escape sequences of a host', () => {
    const text = plain({
      type: 'ended',
      where: { ...looked, name: 'a\u001b[2Jb\nc' },
      status: 'ok',
      text: '\u001b]0;title\u0007red \u001b[31mtext\u001b[0m\rover\n\nnext\u0000',
      durationMs: 0,
      changes: [],
      result: {},
    });
    expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f]/);
    expect(text).toContain('ab c');
    expect(text).toContain('red textover');
  });

  test('report the progress of a task at most every ten seconds', () => {
    const progress = (n: number): RunEvent => ({ type: 'progress', where: looked, progress: { text: `at ${n}` } });
    const events = Array.from({ length: 25 }, (_, i) => progress(i));
    expect(shown(plainView, stampEvents(events)).match(/at \d+/g)).toEqual(['at 0', 'at 10', 'at 20']);
  });

  test('name the loop items and the delegate host', () => {
    const far = where('Stop etcd', { on: 'node002', within: ['round one'], item: 'x' });
    expect(plain({ type: 'retry', where: far, attempt: 1, attempts: 3, waitMs: 5_000, because: 'it\nruns' })).toBe(
      '10:42:15 retry       headnode on node002: try 1 of 3 failed; the next one in 5s: it runs\n',
    );
    expect(plain({ type: 'ended', where: far, status: 'ok', durationMs: 61_000, changes: [], result: {} })).toBe(
      '10:42:15 ok          headnode on node002: Stop etcd (round one, x) (1m 1s)\n',
    );
  });
});

test('the log of a run in check mode says "check mode"', () => {
  const text = plain({ type: 'run-started', run: 'r', playbook: 'p.yml', check: true, inputs: {}, hosts: ['h'] });
  expect(text).toContain('(check mode)');
});

test('an interrupted change is reported as having an unknown outcome, not as failed', () => {
  const error = { code: 'interrupted', message: 'it was stopped' } as const;
  const text = plain(
    { type: 'changing', where: looked, changes: [{ what: 'w' }] },
    { type: 'ended', where: looked, status: 'stopped', durationMs: 1, changes: [], result: {}, error },
    { type: 'run-ended', outcome: 'interrupted', durationMs: 900, totals: {}, next: [], error },
  );
  expect(text.slice(text.indexOf('10:42:16'))).toBe(
    `10:42:16 interrupted headnode: look (1ms)
                     it was stopped [interrupted]

Interrupted after 900ms: 1 change interrupted, its outcome unknown

  outcome unknown  look, headnode
`,
  );
});

const counts = { ok: 0, changed: 1, skipped: 0, failed: 1, ignored: 0, unreachable: 0, stopped: 0, unknown: 0 };

test.each<[string, RunEvent[], string]>([
  ['a run', [], '\nInterrupted. Nothing was changed.\n'],
  [
    'a resume',
    [
      {
        type: 'resumed',
        run: 'r',
        playbook: 'p.yml',
        inputs: {},
        hosts: ['h'],
        begunAtMs: 0,
        done: 3,
        underWay: [],
        failed: [],
      },
    ],
    '\nInterrupted. Nothing more was changed.\n\nNext:\n  quorate resume r\n',
  ],
])('%s that is stopped before any change reports only that nothing was changed', (_, begun, said) => {
  const next = begun.length > 0 ? ['quorate resume r'] : [];
  const error = { code: 'interrupted', message: 'interrupted by the user' } as const;
  const end = { type: 'run-ended', outcome: 'interrupted', durationMs: 9, totals: {}, next, error } as const;
  expect(plain(...begun, end).slice(-said.length)).toBe(said);
});

test('the summary lists the files left on disks', () => {
  const left = [
    { host: 'node001', path: '/backup/1', bytes: 1.25e9 },
    { host: 'node002', path: '/backup/2', bytes: 1.25e9 },
    { host: 'node003', path: '/var/lib/etcd.aside/1' },
  ];
  const end = { type: 'run-ended', outcome: 'done', durationMs: 9, totals: {}, next: [], left } as const;
  expect(plain(end)).toBe(`
left on disks  /backup/1 on node001 (1.3\u00a0GB)
               /backup/2 on node002 (1.3\u00a0GB)
               /var/lib/etcd.aside/1 on node003

done after 9ms: nothing was changed
`);
});

test('the summary of a failed run shows one cause, the next command, and then the details', async () => {
  const failure = (host: string) => ({
    where: where('6.3 Is etcd running?', { host }),
    error: { code: 'task-failed', message: `etcd on ${host} is not active after 30 s`, hint: 'look at it' } as const,
  });
  const { error } = failure('node002');
  const text = plain(
    { type: 'run-started', run: 'r1', playbook: 'p.yml', check: false, inputs: {}, hosts: ['node002', 'node003'] },
    { type: 'membership', moment: 'before', view: three },
    {
      type: 'ended',
      where: where('add'),
      status: 'changed',
      durationMs: 1,
      changes: [{ what: 'w' }],
      result: {},
    },
    ...['node002', 'node003'].map(
      (host): RunEvent => ({
        type: 'ended',
        ...failure(host),
        status: 'failed',
        durationMs: 1,
        changes: [],
        result: {},
      }),
    ),
    {
      type: 'run-ended',
      outcome: 'failed',
      durationMs: 12_000,
      totals: { node002: counts, node003: counts },
      error: { ...error, message: `${error.message}; the disk is full, which may be the cause` },
      next: ['quorate status', 'quorate resume r1'],
      details: 'quorate runs show r1',
      remaining: [{ where: where('promote'), steps: [] }],
    },
  );
  await expect(text.slice(text.indexOf('\nHOST') + 1)).toMatchFileSnapshot('expected/summary-failed.txt');
});

test('the summary of many hosts puts hosts with equal counts on one line', () => {
  const names = Array.from({ length: 30 }, (_, i) => `node${i + 1}`);
  const totals = Object.fromEntries(names.map(host => [host, host === 'node12' ? { ...counts, failed: 7 } : counts]));
  const text = plain({ type: 'run-ended', outcome: 'done', durationMs: 1, totals, next: [] });
  const table = text.slice(text.indexOf('HOST')).split('\n\n')[0]?.split('\n') ?? [];
  expect(table.map(line => line.split(/\s+/)[0])).toEqual(['HOST', 'node1..node11,node13..node30', 'node12']);
});

test.each<[string, Pick<RunEvent & { type: 'ended' }, 'status' | 'answer'>, string]>([
  ['Does node003 answer?', { status: 'ok', answer: 'yes' }, 'yes'],
  ['Does node003 answer?', { status: 'ok', answer: 'no' }, 'no'],
  ['node003 answers', { status: 'ok', answer: 'no' }, 'no'],
  ['node003 answers', { status: 'ok', answer: 'yes' }, 'ok'],
  ['Who leads?', { status: 'ok' }, 'ok'],
  ['Does node003 answer?', { status: 'unreachable' }, 'unreachable'],
])('the check “%s” that ended as %j is logged as %s', (name, end, word) => {
  const text = plain({ type: 'ended', where: where(name), ...end, durationMs: 1, changes: [], result: {} });
  expect(text).toBe(`10:42:15 ${word.padEnd(11)} headnode: ${name} (1ms)\n`);
});

test('the summary lists the changed items of a loop, and not the loop itself again', () => {
  const item = { ...looked, item: 'one' };
  const ended = { type: 'ended', status: 'changed', durationMs: 1, changes: [{ what: 'w' }], result: {} } as const;
  const end = { type: 'run-ended', outcome: 'failed', durationMs: 1, totals: {}, next: [] } as const;
  const text = plain({ ...ended, where: item }, { ...ended, where: looked }, end);
  expect(text.slice(text.indexOf('FAILED'))).toBe(
    'FAILED after 1ms: 1 change was made\n\n  changed  look (one), headnode\n',
  );
});

test('the JSON view prints each event as one line', () => {
  const events = stampEvents(goodRun);
  const lines = shown(jsonView, events).trimEnd().split('\n');
  expect(lines.map(line => JSON.parse(line))).toEqual(events);
  expect(lines[1]).toMatch(/^\{"type":"membership","moment":"before".*"sequence":2,"atMs":1795430536000\}$/);
});

describe('the membership', () => {
  test.each([
    ['single', single],
    ['three', three],
    ['half-way', halfWay],
  ])('is rendered as in its snapshot: %s', async (name, view) => {
    await expect(renderMembership(view)).toMatchFileSnapshot(`expected/membership-${name}.txt`);
  });

  test('without quorum says so, in red where there is colour', () => {
    const text = renderMembership({ ...three, quorumStatus: quorumStatusOf(3, 1) }, painter(true));
    expect(text).toContain(
      '3 voters\u001b[31m (1 healthy)\u001b[39m, 0 learners; quorum 2; \u001b[31mno quorum\u001b[39m',
    );
  });
});

describe('the table of planned changes', () => {
  const step = { task: 't', name: '5.1 Remove node002', within: [], host: 'headnode', verdict: refuses };

  test('leaves the reason for a refusal to the ending, and keeps within the width', async () => {
    const text = renderPlannedChanges([step], { columns: 60 });
    await expect(text).toMatchFileSnapshot('expected/course-refused.txt');
  });

  test('does not ask for an --allow that was given', () => {
    const text = renderPlannedChanges([step], { allowed: ['quorum-lost'] });
    expect(text).toContain('permitted by --allow quorum-lost');
    expect(text).not.toContain('refused');
    expect(renderPlannedChanges([step], { allowed: ['alarm'] })).toContain('refused');
  });

  test('names the hosts if there are several, and wraps long steps in a narrow terminal', async () => {
    const long = { ...step, name: '6.3 Start node002 through the overlay kube-default-etcd-learners', host: 'other' };
    await expect(renderPlannedChanges([step, long], { columns: 80, allowed: ['quorum-lost'] })).toMatchFileSnapshot(
      'expected/course-hosts.txt',
    );
  });

  test('ends at the first refused step', () => {
    expect(renderPlannedChanges([step, step, step])).toMatch(/^1\. .* refused\n {4}and 2 later steps\n/m);
  });

  test('shows the cluster as it was read in the row `now`, although a verdict assumes that a member has started', () => {
    const assumed = { ...refuses.before, healthy: 3, spareVoters: 1 };
    const text = renderPlannedChanges([{ ...step, verdict: { ...refuses, before: assumed } }], { now: refuses.before });
    expect(text).toMatch(/^ +now +2\/3 /m);
  });

  test('shows no numbers if the cluster could not be read', () => {
    const { before: _, after: __, ...unseen } = refuses;
    const text = renderPlannedChanges([{ ...step, verdict: unseen }]);
    expect(text).not.toMatch(/^ +now /m);
    expect(text).toMatch(/node002 +\? +\? +\? +\? {2}refused\n/);
  });
});
