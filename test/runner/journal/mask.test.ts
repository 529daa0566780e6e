// Secrets are masked in every field of every event, in every encoding and every output. The events are generated from
// their schema, so a new field is tested automatically.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { historyOf } from '../../../src/cli/output/history.ts';
import { jsonView } from '../../../src/cli/output/json.ts';
import { plainView } from '../../../src/cli/output/plain.ts';
import { renderHistory } from '../../../src/cli/output/runs.ts';
import { terminalView } from '../../../src/cli/output/terminal/terminal.ts';
import { patchLines } from '../../../src/cli/output/text/patch.ts';
import type { RunEvent, StampedEvent, View } from '../../../src/core/event.ts';
import { events } from '../../../src/core/events/events.ts';
import type { Json } from '../../../src/core/value.ts';
import { createEventSink } from '../../../src/runner/journal/event-sink.ts';
import { Mask } from '../../../src/runner/journal/masking/mask.ts';
import { maskEvent } from '../../../src/runner/journal/masking/mask-event.ts';
import { maskSimulation } from '../../../src/runner/recovery/simulation/mask-simulation.ts';
import { faultsIn } from '../../support/journal-lines.ts';
import { dataIn, sampleEvents } from '../../support/sample-events.ts';
import { FakeTerminal } from '../../support/screen.ts';
import { fakeClock } from '../../support/world.ts';

const base64 = (text: string) => Buffer.from(text).toString('base64');
const KEY = ['-----BEGIN KEY-----', 'MIIEvQIBADANBgkqhkiG9w0BAQEF', 'c2VjcmV0IGtleQ==', '-----END KEY-----'].join('\n');

interface Case {
  readonly secret: Json;
  /** The secret as it appears in the data. */
  readonly data: string;
  /** The part that must not appear in any output. */
  readonly hidden: readonly string[];
}

const cases: Readonly<Record<string, Case>> = {
  'a text': { secret: 'hunter2', data: 'hunter2', hidden: ['hunter2'] },
  'a part of a word': { secret: 'hunter2', data: 'myhunter2s', hidden: ['hunter2'] },
  'in capitals': { secret: 'hunter2', data: 'is HUNTER2', hidden: ['HUNTER2'] },
  'of two characters, as a word': { secret: 'x7', data: 'pin=x7;', hidden: ['x7'] },
  'a number': { secret: 918273, data: 'pin 918273', hidden: ['918273'] },
  'in a list': { secret: ['swordfish', 'tuna55'], data: "['swordfish', 'tuna55']", hidden: ['swordfish', 'tuna55'] },
  'in a map': { secret: { a: { b: 'swordfish' } }, data: '{"a":{"b":"swordfish"}}', hidden: ['swordfish'] },
  'with a line break at its end': { secret: 'hunter2\n', data: 'is hunter2.', hidden: ['hunter2'] },
  'of several lines, one of them': { secret: KEY, data: 'bad c2VjcmV0IGtleQ== here', hidden: ['c2VjcmV0'] },
  'of several lines, in JSON': { secret: KEY, data: JSON.stringify({ KEY }), hidden: ['MIIEv', 'c2Vj'] },
  'of several words, over lines': {
    secret: 'correct horse battery',
    data: 'correct\n  horse\n  battery',
    hidden: ['horse'],
  },
  'behind a backslash': { secret: 'nimda4711', data: String.raw`CORP\nimda4711`, hidden: ['imda'] },
  'with quotes, for a shell': { secret: "it's4711", data: String.raw`'it'\''s4711'`, hidden: ['s4711'] },
  'with quotes, in YAML': { secret: "it's4711", data: "'it''s4711'", hidden: ['s4711'] },
  'with quotes, in JSON in JSON': {
    secret: 'pa"ss\\c1',
    data: JSON.stringify(JSON.stringify('pa"ss\\c1')),
    hidden: ['ss\\\\'],
  },
  'in a URL': { secret: 'a b/c&d', data: 'x=a%20b%2fc%26d&y', hidden: ['%26d', '%2fc'] },
  'in base64': { secret: 'hunter2', data: base64('hunter2'), hidden: [base64('hunter2').slice(0, 8)] },
  'in base64, within': { secret: 'hunter2hunter2', data: base64('root:hunter2hunter2!'), hidden: ['bnRlcjJodW50ZXIy'] },
  'in base64, over lines': {
    secret: KEY,
    data: base64(KEY).replace(/.{40}/g, '$&\n'),
    hidden: base64(KEY).match(/.{8}/g) ?? [],
  },
  'in hexadecimal': { secret: 'hunter2', data: Buffer.from('hunter2').toString('hex'), hidden: ['68756e74'] },
  'cut off': { secret: 'hunter2hunter2', data: '`login --password hunter2hu…`', hidden: ['hunt'] },
};

/** Returns the text of each kind of output for these events. */
async function waysOut(all: readonly RunEvent[], secret: Json): Promise<Readonly<Record<string, string>>> {
  const texts: Record<string, string> = { json: '', plain: '' };
  const kept: StampedEvent[] = [];
  const screen = new FakeTerminal(400);
  const write = (name: string) => (text: string) => {
    texts[name] += text;
  };
  const patch = { patch: patchLines };
  const terminal = terminalView(screen, { colour: false, clock: fakeClock(), ...patch });
  const views: readonly View[] = [jsonView(write('json')), plainView(write('plain'), patch), terminal];
  const exit = createEventSink(fakeClock(), { event: event => kept.push(event) }, views);
  exit.hide(secret);
  for (const event of all) exit.emit(event);
  await exit.close();
  // The sink adds a warning for a view that it has dropped, whose output would then lack the later events.
  expect(kept.map(({ type }) => type)).toEqual(all.map(({ type }) => type));
  const about = {
    run: 'r',
    playbook: 'p',
    user: 'u',
    host: 'h',
    version: '1',
    inputs: {},
    running: false,
    torn: false,
  };
  return {
    ...texts,
    terminal: screen.text,
    journal: JSON.stringify(kept),
    'runs show': renderHistory({ ...about, ...historyOf(kept) }),
  };
}

describe('a secret is masked in every field of every event, in every output', () => {
  test.each(Object.entries(cases))('%s', async (_name, { secret, data, hidden }) => {
    const out = await waysOut(sampleEvents(data), secret);
    const shown = Object.entries(out).flatMap(([way, text]) =>
      hidden.filter(one => text.toLowerCase().includes(one.toLowerCase())).map(one => `${way}: ${one}`),
    );
    expect(shown).toEqual([]);
    for (const text of Object.values(out)) expect(text).toContain('••••••');
  });
});

describe('the fixed keys and enum values of events', () => {
  const words = [...new Set([...JSON.stringify(events).matchAll(/"([\w-]+)"/g)].map(([, word = '']) => word))];

  test('are not masked even if a secret equals one, so that events stay valid', () => {
    expect(words).toEqual(expect.arrayContaining(['changed', 'voter', 'no-quorum', 'wipe', 'durationMs']));
    const mask = new Mask();
    mask.add([...words, 'p0.t1']);
    const samples = sampleEvents('data');
    const masked = samples.map(event => maskEvent(event, mask));
    expect(masked.map(({ type }) => type)).toEqual(samples.map(({ type }) => type));
    expect(faultsIn(masked.map(event => ({ ...event, sequence: 1, atMs: 1 })))).toEqual([]);
  });

  test('do not exempt a secret in an enum field or an unknown field from masking', () => {
    const mask = new Mask();
    mask.add('hunter2');
    const ended: RunEvent = JSON.parse(
      '{"type":"ended","status":"hunter2","more":"hunter2","changes":[{"what":"a","more":"hunter2"}]}',
    );
    expect(JSON.stringify(maskEvent(ended, mask))).not.toContain('hunter2');
  });
});

// The table above has all fields of all events; here a few of each kind are enough.
test('no random secret survives masking in random event data', async () => {
  const texts = fc.oneof(
    fc.string({ maxLength: 40 }),
    fc.string({ unit: 'binary', maxLength: 40 }),
    fc.stringMatching(/^[ -~\n]{0,60}$/),
  );
  const isTold = (secret: string) => secret.trim().length >= 4 && !'••••••'.includes(secret.trim());
  await fc.assert(
    fc.property(
      fc.array(texts.filter(isTold), { minLength: 1, maxLength: 4 }),
      texts,
      texts,
      (secrets, before, after) => {
        const mask = new Mask();
        mask.add(secrets);
        const data = before + secrets.join(after) + after;
        const where = { task: 'p0.t1', name: data, module: 'debug', host: data, on: 'a', within: [data] };
        const event = {
          type: 'ended',
          where,
          status: 'ok',
          durationMs: 1,
          changes: [{ what: data }],
          text: data,
        } as const;
        const seen = dataIn(maskEvent({ ...event, result: { code: data, [data]: [data] } }, mask));
        const shown = secrets.filter(secret => seen.some(text => text.includes(secret.trim())));
        expect(shown).toEqual([]);
      },
    ),
    { numRuns: 20, seed: 20261217 },
  );
});

test('masking a simulation report hides secrets, but keeps its enum values and numbers', () => {
  const mask = new Mask();
  mask.add(['stops', 'made', 'hunter2', 1234]);
  const where = { task: 'p0.t1', name: 'say hunter2', module: 'debug', host: 'a', on: 'a', within: ['hunter2'] };
  const finding = { kind: 'stops', message: 'at hunter2', times: 1234, killed: [[{ moment: 'made', where }]] } as const;
  const counts = { boundaries: 1234, states: 1, failed: 1, undecided: 0, undecidedAnew: 0, durationMs: 1234 };
  const report = { ...counts, asks: [], findings: [finding], anew: [] };
  const masked = maskSimulation(report, data => mask.apply(data));
  expect(masked).toEqual(JSON.parse(JSON.stringify(report).replaceAll('hunter2', '••••••')));
});

describe('masking', () => {
  const masked = (secret: Parameters<Mask['add']>[0], value: unknown) => {
    const mask = new Mask();
    mask.add(secret);
    return mask.apply(value);
  };

  test('hides a secret inside a string, also if it is JSON-escaped, in base64 or URL-encoded', () => {
    const secret = 'p"ss w\\rd+1';
    const text = [
      secret,
      JSON.stringify({ a: secret }),
      Buffer.from(secret).toString('base64'),
      encodeURIComponent(secret),
    ].join(' | ');
    expect(masked(secret, { message: `x ${text} y` })).toEqual({
      message: 'x •••••• | {"a":"••••••"} | ••••••= | •••••• y',
    });
  });

  test.each([
    ['in base64 at an offset of one byte', Buffer.from('xhunter2hunter2').toString('base64'), 'eG••••••'],
    ['in base64 at an offset of two bytes', Buffer.from('xyhunter2hunter2!').toString('base64'), 'eHl••••••iE='],
    ['in form encoding', 'a=hunter2hunter2&b', 'a=••••••&b'],
  ])('hides a secret %s', (_, text, seen) =>
    expect(masked('hunter2hunter2', { message: text })).toEqual({ message: seen }),
  );

  test('hides a secret that is quoted for a shell', () => {
    expect(masked("it's secret", { message: String.raw`echo 'it'\''s secret'` })).toEqual({ message: "echo '••••••'" });
  });

  test.each([
    ['a secret', 'hunter2hunter2', 'HUNTER2HUNTER2', true],
    ['a short piece of it', 'hunter2hunter2', 'hunt', false],
    [
      'a text that holds it, of which nothing can be read',
      'user:hunter2hunter2',
      'f2ca1bb6c7e907d06dafe4687e579fce',
      true,
    ],
    ['a text that holds it, without it', 'https://user:hunter2hunter2@etcd', 'https://etcd', false],
    ['another text', 'somebody', 'c29tZWJvZHk', false],
    ['an item of a list', ['somebody', 'hunter2hunter2'], ['SOMEBODY', 'HUNTER2HUNTER2'], false],
  ])('decides whether a value derived from a secret is secret too: %s', (_, from, to, hidden) => {
    const mask = new Mask();
    mask.add('hunter2hunter2');
    mask.derive(from, to);
    const [text = ''] = [to].flat();
    expect(mask.apply({ message: text })).toEqual({ message: hidden ? '••••••' : text });
  });

  test('hides a short secret only as a whole value, and handles numbers and lists', () => {
    expect(masked('no', { result: { a: 'no', b: 'node001' } })).toEqual({ result: { a: '••••••', b: 'node001' } });
    expect(masked(['hunter2', { deep: 12345 }], { result: { a: 12345, b: ['x hunter2'] } })).toEqual({
      result: { a: '••••••', b: ['x ••••••'] },
    });
  });

  test('hides each single line of a multi-line secret', () => {
    expect(masked('-----BEGIN-----\nMIIEvQIBADAN\n', { message: 'bad line MIIEvQIBADAN' })).toEqual({
      message: 'bad line ••••••',
    });
  });
});
