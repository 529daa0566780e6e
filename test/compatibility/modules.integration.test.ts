// Custom modules as the last release allowed them, and `quorate test` for modules that a run would not load.
import { execa } from 'execa';
import { afterEach, describe, expect, test } from 'vitest';
import { builtProgram } from '../support/built-program.ts';
import { type Site, site } from '../support/cli.ts';

let here: Site;
afterEach(() => here.remove());

async function quorate(...words: string[]) {
  const env = { QUORATE_STATE_DIR: `${here.folder}/state` };
  const options = { cwd: here.folder, env, reject: false, stdin: 'ignore', all: true } as const;
  const { exitCode, all } = await execa(process.execPath, [builtProgram, ...words], options);
  return { exitCode, said: all };
}

const ends = (exitCode: number, words: string) => ({ exitCode, said: expect.stringContaining(words) });
const play = (...tasks: string[]): string => `- hosts: localhost\n  tasks:\n${tasks.map(t => `    - ${t}\n`).join('')}`;

function moduleText(name: string, fields: string): string {
  return `import { defineModule, noRisks, Type } from 'quorate';
export default defineModule({
  name: '${name}', summary: '', description: '', examples: [],
  params: Type.Object({}), returns: Type.Object({ by: Type.String() }),
  ${fields}
});`;
}

const LOOKS = "kind: 'observe', foresees: false, observe: async () => ({ by: 'the custom module' }),";
const ACTS = "kind: 'act', repeat: () => 'safe', risks: noRisks, apply: async () => ({ by: 'the custom module' }),";

describe('a custom module', () => {
  test("can use all of TypeBox's builders", async () => {
    const params = `params: Type.Object({
      any: Type.Any(),
      pair: Type.Tuple([Type.String(), Type.Integer()]),
      some: Type.Partial(Type.Object({ a: Type.Boolean(), b: Type.Boolean() })),
    }),`;
    here = await site({
      'modules/typed.ts': moduleText('typed', LOOKS + params),
      'good.yml': play('typed: { any: [1], pair: [a, 1], some: { a: true } }'),
      'bad.yml': play('typed: { any: [1], pair: [a, b], some: {} }'),
    });
    expect(await quorate('run', 'good.yml')).toMatchObject({ exitCode: 0 });
    expect(await quorate('run', 'bad.yml')).toEqual(ends(3, 'pair'));
  });

  test('can use `reuse` and `readPolicy` of its probe', async () => {
    const observes = `kind: 'observe', foresees: false, checksSetup: () => true,
      observe: async probe => ({ by: [probe.reuse.direct.name, probe.readPolicy].join(' and ') }),`;
    here = await site({
      'modules/look.ts': moduleText('look', observes),
      'site.yml': play('{ look: {}, register: r }', 'debug: { var: r.by }'),
    });
    expect(await quorate('run', 'site.yml')).toEqual(ends(0, 'localhost and planned-setup'));
  });

  test('can have `expectedRisks`, which lint reads', async () => {
    const converges = `kind: 'converge', guarded: true, risks: noRisks, settleMs: () => 0, apply: async () => undefined,
      observe: async () => ({ kind: 'same', state: 1, result: { by: '' } }),
      expectedRisks: () => [{ kind: 'membership', change: 'add-voter', member: { name: 'node002' }, access: {} }],`;
    here = await site({ 'modules/grow.ts': moduleText('grow', converges), 'site.yml': play('grow:') });
    expect(await quorate('lint', '--modules', 'modules', 'site.yml')).toEqual(ends(3, '[voter-added]'));
  });

  test('stays in use when quorate gets a module with its name, but not in shipped playbooks', async () => {
    here = await site({
      'modules/ping.ts': moduleText('ping', LOOKS),
      'modules/etcd_site.ts': moduleText('etcd_site', LOOKS),
      'site.yml': play('{ ping: {}, register: r }', 'debug: { var: r.by }'),
    });
    expect(await quorate('run', 'site.yml')).toEqual(ends(0, 'the custom module'));
    expect(await quorate('lint', '--modules', 'modules', 'site.yml')).toEqual(ends(0, '0 errors, 0 warnings'));
    expect(await quorate('run', 'verify', '--modules', 'modules', '--syntax-check')).toMatchObject({ exitCode: 0 });
  });
});

describe('quorate test', () => {
  const passing = { 'modules/m.test.ts': "import { test } from 'node:test';\ntest('passes', () => {});\n" };

  test.each([
    ['a part is missing', 'm', moduleText('m', ACTS), 'lacks the switch'],
    ['it has no test, and another name than its file', 'other', moduleText('m', LOOKS), 'as its file is'],
    ['it is not the default export', 'm', moduleText('m', LOOKS).replace('default', 'const m ='), 'default export'],
    ['it throws', 'm', moduleText('m', 'kind: Type.Missing(),'), 'cannot be loaded'],
    ['its name is reserved', 'copy', moduleText('copy', LOOKS), 'quorate has a module `copy`'],
  ])('fails for a module that a run would not load: %s', async (_why, name, text, words) => {
    here = await site({ ...passing, [`modules/${name}.ts`]: text });
    expect(await quorate('test')).toEqual(ends(4, words));
  });

  test('ignores helpers and other programs, and also the other modules if one test is named', async () => {
    here = await site({
      ...passing,
      'modules/m.ts': moduleText('m', LOOKS),
      'modules/schemas.ts': "import { Type } from 'quorate';\nexport const node = Type.String();\n",
      'modules/tool.ts': 'process.exit(9);\n',
    });
    expect(await quorate('test')).toMatchObject({ exitCode: 0 });
    await here.write('modules/broken.ts', moduleText('broken', ACTS));
    expect(await quorate('test', 'modules/m.test.ts')).toMatchObject({ exitCode: 0 });
  });
});
