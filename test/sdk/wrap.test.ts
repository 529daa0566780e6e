import { describe, expect, test } from 'vitest';
import { Cancelled, Failure } from '../../src/core/failure.ts';
import type { Risk } from '../../src/core/guard.ts';
import { Type } from '../../src/core/schema.ts';
import { isModule } from '../../src/sdk/custom/check.ts';
import { defineModule } from '../../src/sdk/custom/define.ts';
import { compileParams } from '../../src/sdk/custom/params.ts';
import { wrapCustomModule } from '../../src/sdk/custom/wrap.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';

const stop: Risk = { kind: 'service', effect: 'stop', hosts: ['node001'], together: false, access: {} };
const remove: Risk = { kind: 'membership', change: 'remove', member: { name: 'node001' }, access: {} };
const params = Type.Object({ text: Type.String({ default: 'hello' }) }, { additionalProperties: false });

const { host } = scriptedHost({ name: 'any', params: {}, expect: {} });

function greet(risks: readonly Risk[], thrown: unknown = undefined) {
  const apply = async () => {
    if (thrown !== undefined) throw thrown;
    return {};
  };
  const module = defineModule({
    kind: 'act',
    name: 'greet',
    summary: 'Greets.',
    description: '',
    params,
    returns: Type.Object({}),
    examples: [],
    guarded: false,
    repeat: () => 'safe' as const,
    risks: () => risks,
    apply,
  });
  const own = wrapCustomModule(module, 'site/modules/greet.ts', compileParams(params));
  if (own.kind !== 'act') throw new Error('it is an act');
  return own;
}

test('a parameter may have a `format`, which only describes it', () => {
  const validate = compileParams(Type.Object({ url: Type.String({ format: 'uri' }) }));
  expect(validate({ url: 'any text' })).toEqual([]);
  expect(validate({ url: 1 })).toMatchObject([{ keyword: 'type' }]);
});

describe('a custom module', () => {
  test('gets the risk `opaque` in addition to the risks that it declares', () => {
    expect(greet([]).risks({}, 'node001', new Map())).toEqual([{ kind: 'opaque', command: 'greet' }]);
    expect(greet([stop]).risks({}, 'node001', new Map())).toEqual([stop, { kind: 'opaque', command: 'greet' }]);
  });

  test('is not opaque if it declares a membership change', () => {
    expect(greet([remove]).risks({}, 'node001', new Map())).toEqual([remove]);
  });

  test('that throws fails its task, and is not reported as a defect of quorate', async () => {
    const mistake = greet([], new TypeError('text is undefined')).apply(host, {});
    await expect(mistake).rejects.toMatchObject({
      code: 'task-failed',
      message: 'site/modules/greet.ts threw TypeError: text is undefined',
    });
  });

  test.each([new Failure('wrong-cluster', 'it is another one'), new Cancelled('stopped')])(
    'that throws %s has it passed on unchanged',
    async failure => {
      await expect(greet([], failure).apply(host, {})).rejects.toBe(failure);
    },
  );

  test('has its own validator, which fills defaults in', () => {
    const own = greet([]);
    const value = {};
    expect(own.checkParams?.(value)).toEqual([]);
    expect(value).toEqual({ text: 'hello' });
    expect(own.checkParams?.({ txet: 'x' })).toMatchObject([{ keyword: 'additionalProperties' }]);
    expect(own.file).toBe('site/modules/greet.ts');
  });
});

describe('a function that returns a wrong value is named, with what it must return', () => {
  const right = {
    kind: 'converge',
    name: 'flag',
    summary: 'Sets a flag.',
    description: '',
    params,
    returns: Type.Object({}),
    examples: [],
    guarded: false,
    observe: async () => ({ kind: 'same', state: null, result: {} }),
    risks: () => [],
    apply: async () => 'the output of a command',
    settleMs: () => 0,
  };

  async function callAll(changed: object): Promise<void> {
    const definition = { ...right, ...changed };
    if (!isModule(definition, 'flag')) throw new Error('it is a module');
    const own = wrapCustomModule(definition, 'modules/flag.ts', compileParams(params));
    if (own.kind !== 'converge') throw new Error('it is a converge module');
    await own.observe(host, {});
    own.risks({}, null);
    await own.apply(host, {}, null);
    own.settleMs({});
  }

  test('the right values pass', () => expect(callAll({})).resolves.toBeUndefined());

  test.each([
    [{ observe: async () => 'differs' }, "`observe` returned 'differs', but it must return an object: { kind: 'same'"],
    [{ observe: async () => ({ kind: 'differs' }) }, "`observe` returned { kind: 'differs' }, but"],
    [{ observe: async () => {} }, '`observe` returned undefined'],
    [{ risks: () => undefined }, '`risks` returned undefined, but it must return a list of risks'],
    [{ apply: async () => true }, '`apply` returned true'],
    [{ settleMs: () => '5s' }, "`settleMs` returned '5s', but it must return a number of milliseconds"],
  ])('wrong value %# fails with invalid-module', async (changed, message) => {
    await expect(callAll(changed)).rejects.toMatchObject({
      code: 'invalid-module',
      message: expect.stringContaining(`modules/flag.ts: ${message}`),
    });
  });
});
