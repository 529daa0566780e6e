import { describe, expect, test } from 'vitest';
import { Failure, Unreachable } from '../../../src/core/failure.ts';
import type { Json } from '../../../src/core/value.ts';
import { OMIT } from '../../../src/core/value.ts';
import {
  actModule,
  args,
  convergeModule,
  debugModule,
  eventsOf,
  expr,
  failModule,
  include,
  lit,
  loggingModule,
  loopOver,
  observeModule,
  ref,
  runSteps,
  setFactModule,
  task,
} from '../../support/world.ts';
import { inTurn, trouble } from './scripted-results.ts';

describe('registered results', () => {
  test("have `changed`, `failed`, `message` and the module's fields, plus `skipped` for a skipped task", async () => {
    const { events } = await runSteps([
      task(inTurn({ rc: 0 }), { register: 'a' }),
      task(debugModule, { when: [lit(false)], register: 'b' }),
      task(inTurn(trouble({ rc: 1 })), { register: 'c', ignoreErrors: lit(true) }),
    ]);
    expect(eventsOf(events, 'ended').map(event => event.result)).toEqual([
      { rc: 0, changed: false, failed: false, message: '' },
      {
        changed: false,
        failed: false,
        skipped: true,
        message: 'its condition is false',
        skip_reason: 'Conditional result was False',
      },
      { rc: 1, changed: false, failed: true, message: 'rc 1', msg: 'rc 1' },
    ]);
  });

  test('are kept per host, and other hosts can read them through hostvars', async () => {
    const { events } = await runSteps(
      [
        task(
          observeModule(async probe => ({ me: probe.name })),
          { register: 'r' },
        ),
        task(debugModule, { args: args({ msg: ref('r.me') }) }),
        task(debugModule, { args: args({ msg: ref('hostvars.b.r.me') }) }),
        task(debugModule, { args: args({ msg: ref('hostvars.b.quorate_address') }) }),
      ],
      { hosts: ['a', 'b'] },
    );
    expect(eventsOf(events, 'ended').flatMap(event => event.text ?? [])).toEqual([
      'a',
      'b',
      'b',
      'b',
      '10.0.0.b',
      '10.0.0.b',
    ]);
  });
});

describe('loops', () => {
  test('emit one event per item and one for the whole task, and register the results in order', async () => {
    const { ends, events } = await runSteps([
      task(
        actModule(async (_host, params) => ({ ...params, changed: params.n === 2 })),
        {
          name: 't',
          args: args({ n: ref('item') }),
          loop: loopOver([1, 2], { indexVariable: 'i', label: expr(scope => `no. ${Number(scope.get('i')) + 1}`) }),
          register: 'r',
        },
      ),
    ]);
    expect(ends).toEqual(['t[no. 1]@node001 ok', 't[no. 2]@node001 changed', 't@node001 changed']);
    expect(eventsOf(events, 'ended').at(-1)?.result).toMatchObject({
      changed: true,
      failed: false,
      skipped: false,
      results: [
        { n: 1, item: 1, changed: false },
        { n: 2, item: 2, changed: true },
      ],
    });
    expect(eventsOf(events, 'run-ended')[0]?.totals.node001).toMatchObject({ ok: 0, changed: 1 });
  });

  test('evaluate the condition per item, and continue after a failed item but not after an unreachable host', async () => {
    const done: Json[] = [];
    const module = observeModule(async (_probe, { n }) => {
      done.push(n as Json);
      if (n === 2) throw trouble();
      if (n === 4) throw new Unreachable('node001', 'gone');
      return {};
    });
    const run = await runSteps([
      task(module, {
        name: 't',
        args: args({ n: ref('item') }),
        loop: loopOver([1, 2, 3, 4, 5]),
        when: [expr(scope => scope.get('item') !== 3)],
      }),
    ]);
    expect(done).toEqual([1, 2, 4]);
    expect(run.ends).toEqual([
      't[1]@node001 ok',
      't[2]@node001 failed',
      't[3]@node001 skipped',
      't[4]@node001 unreachable',
      't@node001 failed',
    ]);
  });

  test('are skipped for an empty list, fail for a non-list, and are not evaluated if the condition is false', async () => {
    expect((await runSteps([task(debugModule, { name: 't', loop: loopOver([]) })])).ends).toEqual([
      't@node001 skipped',
    ]);
    const notAList = task(debugModule, { name: 't', loop: loopOver('abc') });
    expect((await runSteps([notAList])).events.find(event => event.type === 'ended')).toMatchObject({
      status: 'failed',
      error: { code: 'type-mismatch', hint: "`| split(',')` turns a string of several items into a list" },
    });
    const undefinedList = task(debugModule, { name: 't', loop: loopOver(ref('nothing')), when: [lit(false)] });
    expect((await runSteps([undefinedList])).ends).toEqual(['t@node001 skipped']);
  });

  test('pause waits between items, not after the last', async () => {
    const { clock } = await runSteps([task(debugModule, { loop: loopOver([1, 2, 3], { pause: lit(2) }) })]);
    expect(clock.slept).toEqual([2000, 2000]);
  });
});

describe('changed_when and failed_when', () => {
  test('changed_when overrides the changed status, and can use the registered result', async () => {
    const { ends } = await runSteps([
      task(
        actModule(async () => ({ rc: 3 })),
        { name: 'a', register: 'r', changedWhen: [expr(s => (s.get('r') as { rc: number }).rc === 0)] },
      ),
      task(
        actModule(async () => ({ rc: 0 })),
        { name: 'b', changedWhen: [lit(false)] },
      ),
      task(inTurn({}), { name: 'c', changedWhen: [lit(true)] }),
    ]);
    expect(ends).toEqual(['a@node001 ok', 'b@node001 ok', 'c@node001 changed']);
  });

  test('failed_when can fail a successful task, and accept a failed one', async () => {
    const { ends, events } = await runSteps([
      task(
        actModule(async () => {
          throw trouble({ rc: 1 });
        }),
        { name: 'a', register: 'r', failedWhen: [expr(s => (s.get('r') as { rc: number }).rc > 1)] },
      ),
      task(debugModule, { name: 'b', args: args({ msg: ref('r.failed') }) }),
      task(inTurn({ rc: 2 }), { name: 'c', failedWhen: [lit(true)] }),
    ]);
    expect(ends).toEqual(['a@node001 changed', 'b@node001 ok', 'c@node001 failed']);
    expect(eventsOf(events, 'ended')[1]?.text).toBe('false');
    expect(eventsOf(events, 'ended')[2]).toMatchObject({ error: { code: 'condition-not-met' }, result: { rc: 2 } });
  });

  test('failed_when sees whether the module itself failed', async () => {
    const isExpected = expr(s => !(s.get('r') as { failed: boolean }).failed);
    const { ends } = await runSteps([
      task(
        actModule(async () => {
          throw trouble({});
        }),
        { name: 'a', register: 'r', failedWhen: [isExpected] },
      ),
    ]);
    expect(ends).toEqual(['a@node001 changed']);
  });

  test('`failed_when: false` does not hide an unreachable host', async () => {
    const down = inTurn(new Unreachable('node001', 'x'));
    expect((await runSteps([task(down, { failedWhen: [lit(false)] })])).outcome).toBe('unreachable');
  });
});

describe('delegation, parameters and variables', () => {
  test('delegate_to runs the task on the delegate, and registers the result on the original host', async () => {
    const { events, jobs } = await runSteps(
      [
        task(
          actModule(async host => ({ on: host.name, rc: (await host.run(['true'])).code })),
          {
            delegateTo: lit('b'),
            register: 'r',
          },
        ),
        task(debugModule, { args: args({ msg: ref('r.on') }) }),
      ],
      { hosts: ['a', 'b'], play: { hosts: ['a'] } },
    );
    expect(eventsOf(events, 'ended')[0]?.where).toMatchObject({ host: 'a', on: 'b' });
    expect(jobs.map(job => job.host)).toEqual(['b']);
    expect(eventsOf(events, 'ended')[1]?.text).toBe('b');
  });

  test('a host that is not in the inventory is an error that says so', async () => {
    const { events } = await runSteps([task(inTurn({}), { delegateTo: lit('node009') })]);
    expect(eventsOf(events, 'ended')[0]?.error).toMatchObject({
      code: 'no-hosts',
      message: 'node009 is not in the inventory (a test)',
    });
  });

  test('`omit` drops a parameter, defaults are filled in, and an invalid parameter fails before the module runs', async () => {
    const seen: unknown[] = [];
    const module = observeModule(async (_probe, params) => {
      seen.push(params);
      return {};
    });
    const validate = (_: unknown, params: Json) => {
      if (typeof params !== 'object' || params === null || Array.isArray(params) || 'bad' in params)
        throw new Failure('invalid-value', 'bad');
      return { mode: '0600', ...(params as Readonly<Record<string, Json>>) };
    };
    const good = task(module, { args: args({ a: 1, b: lit(OMIT) }) });
    expect((await runSteps([good], { validate })).outcome).toBe('done');
    expect((await runSteps([task(module, { args: args({ bad: 1 }) })], { validate })).outcome).toBe('failed');
    expect(seen).toEqual([{ a: 1, mode: '0600' }]);
  });

  test('the variable from the innermost scope takes precedence', async () => {
    const show = (name: string, more: object) => task(debugModule, { name, args: args({ msg: ref('x') }), ...more });
    const vars = (value: string) => new Map([['x', lit(value)]]);
    const { events } = await runSteps([show('inventory', {})], { hostVars: { x: 'inventory' } });
    expect(eventsOf(events, 'ended')[0]?.text).toBe('inventory');

    const layered = await runSteps(
      [
        show('play vars', {}),
        task(setFactModule, { args: args({ x: 'fact' }) }),
        show('fact', {}),
        show('still the fact', { vars: vars('task') }),
        include([show('include', {}), show('still the include', { vars: vars('task') })], { vars: vars('include') }),
        show('loop', { vars: vars('task'), loop: loopOver(['loop'], { variable: 'x' }) }),
      ],
      { hostVars: { x: 'inventory' }, play: { vars: vars('play vars') } },
    );
    const texts = eventsOf(layered.events, 'ended').flatMap(event => event.text ?? []);
    expect(texts).toEqual(['play vars', 'fact', 'fact', 'include', 'include', 'loop']);
  });

  test('vars are rendered when they are used, and a self-reference resolves to the enclosing scope', async () => {
    const { events } = await runSteps(
      [
        task(debugModule, { args: args({ msg: ref('url') }), loop: loopOver(['n1']) }),
        task(debugModule, {
          args: args({ msg: ref('x') }),
          vars: new Map([['x', expr(scope => `${String(scope.get('x'))}!`)]]),
        }),
        task(debugModule, {
          args: args({ msg: ref('a') }),
          vars: new Map([
            ['a', ref('b')],
            ['b', ref('a')],
          ]),
        }),
      ],
      {
        hostVars: { x: 'inventory' },
        play: {
          vars: new Map([['url', expr(scope => `https://${String(scope.get('item'))}`)]]),
        },
      },
    );
    const found = eventsOf(events, 'ended');
    expect([found[0]?.text, found[2]?.text]).toEqual(['https://n1', 'inventory!']);
    expect(found[3]?.error?.code).toBe('undefined-name');
  });

  test('a name that cannot be rendered is shown as it was written', async () => {
    const { events } = await runSteps([{ ...task(debugModule), name: ref('nothing') }]);
    expect(eventsOf(events, 'task-started')[0]?.name).toBe('name');
  });

  test('a task name that uses `item` is rendered for each item, and shows "…" for the whole loop', async () => {
    const looping = { ...task(debugModule, { loop: loopOver(['n1', 'n2']) }), name: ref('item') };
    const { events } = await runSteps([looping]);
    expect(eventsOf(events, 'task-started')[0]?.name).toBe('…');
    expect(eventsOf(events, 'ended').map(({ where }) => where.name)).toEqual(['n1', 'n2', '…']);
  });
});

test("no_log keeps a task's parameters, results and loop items out of all events", async () => {
  const leaky = observeModule(async (probe, params) => {
    probe.progress({ text: `trying ${String(params.password)}` });
    throw trouble({ password: String(params.password) });
  });
  const module = convergeModule({ value: 'hunter2' }, 'hunter3');
  const { events, ends } = await runSteps([
    task(leaky, {
      name: 't',
      noLog: true,
      args: args({ password: ref('item') }),
      loop: loopOver(['hunter2']),
      retries: lit(1),
      ignoreErrors: lit(true),
      register: 'r',
    }),
    task(module, { name: 'u', noLog: true }),
    task(debugModule, { name: 'v', when: [expr(s => JSON.stringify(s.get('r')).includes('hunter2'))] }),
  ]);
  expect(JSON.stringify(events)).not.toContain('hunter');
  expect(ends).toEqual(['t[#1]@node001 ignored', 't@node001 ignored', 'u@node001 changed', 'v@node001 ok']);
});

test('the error of a failed task has its file, line and column', async () => {
  const { events } = await runSteps([task(failModule), task(loggingModule([], 'x'))]);
  expect(eventsOf(events, 'ended')[0]?.error).toEqual({
    code: 'condition-not-met',
    message: 'told to fail',
    place: 'site.yml:1:3',
  });
});
