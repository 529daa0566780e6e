import { describe, expect, test } from 'vitest';
import { run } from '../../../src/runner/run.ts';
import {
  actModule,
  args,
  convergeModule,
  debugModule,
  ends,
  eventsOf,
  guardOf,
  lit,
  observeModule,
  plan,
  play,
  promote,
  ref,
  task,
  world,
} from '../../support/world.ts';

const alone = { checkMode: lit(true) };

describe('check_mode: true', () => {
  test('in a real run, the change is not made, guarded or confirmed, and later tasks see the real state', async () => {
    const guard = guardOf('refused');
    const state = { value: 'old' };
    const guarded = convergeModule(state, 'new', { guarded: true, risks: () => [promote] });
    const sees = observeModule(async probe => ({ assumed: probe.assumed.length }), {
      returns: convergeModule(state, '').returns,
    });
    const outside = world({ guard });
    const steps = [
      task(guarded, { ...alone, register: 'would' }),
      task(sees),
      task(debugModule, { args: args({ msg: ref('would.changed') }) }),
    ];
    const { outcome } = await run(plan(play(steps)), outside.deps);
    expect({ outcome, value: state.value, judged: guard.contexts.length }).toEqual({
      outcome: 'done',
      value: 'old',
      judged: 0,
    });
    expect(ends(outside.events)).toEqual(['brings@node001 changed', 'looks@node001 ok', 'debug@node001 ok']);
    const [made] = eventsOf(outside.events, 'ended');
    expect(made).toMatchObject({ notMade: true, changes: [{ what: 'value', before: 'old', after: 'new' }] });
    expect(eventsOf(outside.events, 'changing')).toEqual([]);
  });

  test('says that the change was not made, unless changed_when denies that there is one', async () => {
    const probe = convergeModule({ value: 'old' }, 'new');
    const outside = world();
    await run(plan(play([task(probe, alone), task(probe, { ...alone, changedWhen: [lit(false)] })])), outside.deps);
    const texts = eventsOf(outside.events, 'ended').map(({ text }) => text);
    expect(texts).toEqual(['not changed: the task is in check mode', undefined]);
  });

  test('an action module is skipped, and tasks that use its result run', async () => {
    let begun = 0;
    const act = actModule(async () => {
      begun += 1;
      return {};
    });
    const outside = world();
    await run(
      plan(play([task(act, { ...alone, register: 'r' }), task(debugModule, { args: args({ msg: ref('r') }) })])),
      outside.deps,
    );
    expect(begun).toBe(0);
    expect(ends(outside.events)).toEqual(['acts@node001 skipped', 'debug@node001 ok']);
  });
});

describe('check_mode: false, in check mode', () => {
  const only = { checkMode: lit(false) };

  test('runs only the tasks that are known to be read-only', async () => {
    const begun: string[] = [];
    const act = (name: string, changes: 'no' | 'unknown' | 'yes') =>
      actModule(
        async () => {
          begun.push(name);
          return {};
        },
        { name, changes: () => changes },
      );
    const state = { value: 'old' };
    const saysSo = { ...only, changedWhen: [lit(false)] };
    const steps = [
      task(act('looks', 'no'), only),
      task(act('not known', 'unknown'), only),
      task(act('said to look', 'unknown'), saysSo),
      task(act('writes', 'yes'), saysSo),
      task(convergeModule(state, 'new'), only),
    ];
    await run(plan(play(steps)), world({ options: { check: true } }).deps);
    expect(begun).toEqual(['looks', 'said to look']);
    expect(state.value).toBe('old');
  });
});
