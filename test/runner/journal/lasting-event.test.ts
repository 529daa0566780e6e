// A marker in every field of every event shows which of them outlast a run.
import { expect, test } from 'vitest';
import type { StampedEvent } from '../../../src/core/event.ts';
import { lastingEvent } from '../../../src/runner/journal/lasting/lasting-event.ts';
import { LastingItems } from '../../../src/runner/journal/lasting/lasting-items.ts';
import { splitEvent, withValues } from '../../../src/runner/journal/resume-values.ts';
import { faultsIn } from '../../support/journal-lines.ts';
import { sampleEvents } from '../../support/sample-events.ts';

const MARKER = 'marker-5be1';

const newItems = () => new LastingItems({ files: {}, inventory: { origin: '', hosts: [], groups: {} } });

/** Returns the samples as those of a shipped step, or of a user's task that ends with this status. */
function samples(kind: 'shipped' | 'ok' | 'rescued' | 'failed'): readonly StampedEvent[] {
  return sampleEvents(MARKER).map(event => {
    const stamped = { ...event, sequence: 1, atMs: 1 };
    if (kind === 'shipped' || !('where' in stamped)) return stamped;
    const { phase: _, ...where } = stamped.where;
    if (stamped.type !== 'ended') return { ...stamped, where };
    const { facts: _facts, error, ...ended } = stamped;
    return { ...ended, where, status: kind, ...(kind !== 'ok' && { error }) };
  });
}

/** Lists the paths of the fields that have the marker. A map with arbitrary keys counts as one field. */
function markedPaths(value: unknown, path: string): readonly string[] {
  if (typeof value !== 'object' || value === null) return String(value).includes(MARKER) ? [path] : [];
  // These parts last as one.
  if (MARKER in value || /\.(verdict|effects|view|access|become|advice)$/.test(path)) return [path];
  return Object.entries(value).flatMap(([key, field]) =>
    markedPaths(field, Array.isArray(value) ? path : `${path}.${key}`),
  );
}

const lastingPaths = (kind: Parameters<typeof samples>[0]): ReadonlySet<string> =>
  new Set(samples(kind).flatMap(event => markedPaths(lastingEvent(event, newItems()), event.type)));

test("only the listed fields of a user's run that has succeeded outlast it", async () => {
  await expect(`${[...lastingPaths('ok')].join('\n')}\n`).toMatchFileSnapshot('lasting-fields.txt');
});

test.each([
  ['rescued', ['ended.error.place']],
  [
    'failed',
    [
      'ended.result',
      'ended.text',
      'ended.error.message',
      'ended.error.hint',
      'ended.error.advice',
      'ended.error.place',
    ],
  ],
] as const)('a task that ends as %s adds only %j', (status, paths) => {
  const added = [...lastingPaths(status).difference(lastingPaths('ok'))];
  expect(added).toEqual(paths);
});

test('the output of a shipped step lasts', () => {
  const output = ['progress.progress.text', 'retry.because', 'ended.text', 'ended.error.message'];
  expect([...lastingPaths('shipped')]).toEqual(expect.arrayContaining(output));
});

test('a field that the schema lacks does not last, at any depth', () => {
  const ended = samples('failed').find(event => event.type === 'ended');
  const added = { added: 'new-value' };
  const where = { ...ended.where, ...added };
  const event = { ...ended, ...added, where, error: { ...ended.error, ...added }, changes: [{ what: '', ...added }] };
  expect(JSON.stringify(lastingEvent(event, newItems()))).not.toContain('new-value');
});

test.each(['shipped', 'ok', 'rescued', 'failed'] as const)(
  'each line (%s) fits the schema by itself, and is the whole event with its values',
  kind => {
    for (const event of samples(kind)) {
      const { line, values } = splitEvent(event, newItems());
      expect(faultsIn([line])).toEqual([]);
      const stored = JSON.stringify({ sequence: 1, ...values });
      expect(withValues({ ...line, valuesAt: [0, stored.length] }, () => stored)).toEqual(event);
    }
  },
);
