import { describe, expect, test } from 'vitest';
import type { RoleScope } from '../../../src/core/plan.ts';
import { run } from '../../../src/runner/run.ts';
import {
  actModule,
  args,
  block,
  convergeModule,
  ends,
  failModule,
  guardOf,
  include,
  lit,
  loggingModule,
  observeModule,
  plan,
  play,
  promote,
  ref,
  runSteps,
  task,
  world,
} from '../../support/world.ts';

const role = (more: Partial<RoleScope> = {}): RoleScope => ({
  blockVars: new Map(),
  name: 'web',
  params: new Map(),
  vars: new Map(),
  defaults: new Map(),
  ...more,
});
const import_ = { mode: 'import' as const };

describe('a role', () => {
  test("cannot bypass a guard's refusal with `rescue`, `ignore_errors` or `become`", async () => {
    const state = { value: 'old' };
    const risky = task(convergeModule(state, 'new', { guarded: true, risks: () => [promote] }), {
      ignoreErrors: lit(true),
      ignoreUnreachable: lit(true),
      login: { become: lit(true) },
    });
    const steps = [
      block([include([risky], { ...import_, role: role() })], { rescue: [task(observeModule(async () => ({})))] }),
    ];
    const { outcome } = await runSteps(steps, { guard: guardOf('refused'), options: { yes: true } });
    expect({ outcome, value: state.value }).toEqual({ outcome: 'refused', value: 'old' });
  });

  test('without allow_duplicates runs once per host, but runs again after it has failed', async () => {
    const log: string[] = [];
    const identity = { key: 'web', keywords: '', allowsDuplicates: false };
    const entry = (id: string) => include([task(loggingModule(log, id))], { ...import_, role: role(), identity });
    await runSteps([entry('a'), entry('b')]);
    expect(log).toEqual(['a@node001']);
    const failing = include([task(failModule)], { ...import_, role: role(), identity });
    const again: string[] = [];
    const rescue = [include([task(loggingModule(again, 'again'))], { ...import_, role: role(), identity })];
    await runSteps([block([failing], { rescue })]);
    expect(again).toEqual(['again@node001']);
  });

  test('gives its params, vars and defaults the right precedence, in its tasks and in handlers', async () => {
    const seen: unknown[] = [];
    const sees = observeModule(async (_probe, params) => {
      seen.push(params);
      return {};
    });
    const all = args({ p: ref('p'), v: ref('v'), f: ref('f'), d: ref('d'), late: ref('late') });
    const web = role({
      params: new Map([['p', lit('param')]]),
      vars: new Map([
        ['v', lit('role')],
        ['f', lit('role')],
        ['late', ref('v')],
      ]),
      defaults: new Map([
        ['d', lit('default')],
        ['v', lit('default')],
      ]),
    });
    const vars = new Map([
      ['p', lit('play')],
      ['v', lit('play')],
      ['d', lit('play')],
    ]);
    const steps = [
      task(
        observeModule(async () => ({})),
        { register: 'f' },
      ),
      include(
        [
          task(sees, { args: all, vars: new Map([['p', lit('task')]]) }),
          task(
            actModule(async () => ({})),
            { notify: ['h0'] },
          ),
        ],
        {
          ...import_,
          role: web,
        },
      ),
    ];
    const outside = world();
    const handlers = [task(sees, { id: 'h0', args: all, roles: [web] })];
    await run(plan(play(steps, { vars, handlers })), outside.deps);
    const wanted = { p: 'param', v: 'role', f: expect.objectContaining({ changed: false }), d: 'play', late: 'role' };
    expect(seen).toEqual([wanted, wanted]);
    expect(ends(outside.events).at(-1)).toBe('looks@node001 ok');
  });
});
