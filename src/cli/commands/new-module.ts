import { join } from 'node:path';
import type { Io } from '../../io/io.ts';
import { refuse } from '../../io/print-diagnostics.ts';
import { modules } from '../../modules/index.ts';
import { writeNew } from '../new-files.ts';

/** Implements `quorate new module`: creates a working module and its cases. Never overwrites a file. */
export async function newModule(io: Io, name: string, { folder }: { readonly folder: string }): Promise<number> {
  if (!/^[a-z][a-z0-9_]*$/.test(name)) {
    return refuse(
      io,
      `${name} is not a valid name for a module`,
      'use lower-case letters, digits and _, such as time_zone',
    );
  }
  if (modules.some(module => module.name === name))
    return refuse(io, `${name} is the name of an existing module`, `quorate doc ${name}`);
  const files = new Map([
    [join(folder, `${name}.ts`), moduleText(name)],
    [join(folder, `${name}.cases.ts`), casesText(name)],
  ]);
  const next = `quorate test ${folder}    runs its cases\nquorate doc ${name}    shows its reference (from the folder that contains ${folder})\n`;
  const taken = ['mts', 'js', 'mjs'].map(ending => join(folder, `${name}.${ending}`));
  return await writeNew(io, files, next, taken);
}

const moduleText = (name: string): string => `import { defineModule, Failure, noRisks, Type } from 'quorate';

const decoder = new TextDecoder();
const encoder = new TextEncoder();

export default defineModule({
  kind: 'converge',
  name: '${name}',
  summary: 'Ensures that a file has the given content.',
  description: 'Describe here what the module relies on, and what it refuses.',
  params: Type.Object(
    {
      path: Type.String({ pattern: '^/', description: 'The absolute path of the file.' }),
      text: Type.String({ description: 'The complete contents of the file.' }),
    },
    { additionalProperties: false },
  ),
  returns: Type.Object({ path: Type.String({ description: 'The file.' }) }),
  examples: [{ title: 'A greeting', yaml: "- ${name}:\\n    path: /etc/motd\\n    text: welcome" }],
  // Set this to true if the module can change the members of etcd or stop one: a run then shows its planned changes
  // first.
  guarded: false,

  // Reads the current state; the probe can't change anything. It also runs in check mode, and again after \`apply\`.
  async observe(probe, { path, text }) {
    const bytes = await probe.readFile(path);
    const now = bytes && decoder.decode(bytes);
    if (now === text) return { kind: 'same', state: now, result: { path } };
    const before = now === undefined ? 'absent' : now;
    return { kind: 'differs', state: now, changes: [{ what: path, before, after: text }] };
  },

  // The risks for etcd. Guards treat custom modules as opaque in any case: they compare the members before and after.
  risks: noRisks,

  // Makes the change. Report problems as a Failure with the cause and the host.
  async apply(host, { path, text }) {
    if (path.endsWith('/')) throw new Failure('task-failed', \`\${path} on \${host.name} is a folder\`);
    await host.writeFile(path, encoder.encode(text), 0o644);
    return undefined;
  },

  // The time that the effect of \`apply\` may take to be visible, in milliseconds.
  settleMs: () => 0,
});
`;

const casesText = (name: string): string => `import type { ModuleCase } from 'quorate/testing';

const params = { path: '/etc/motd', text: 'welcome' };

/** Test cases for ${name}: its parameters, the state of the host, and the expected result. */
export const cases: readonly ModuleCase[] = [
  {
    name: 'leaves a correct file alone',
    params,
    hosts: { node001: { files: { '/etc/motd': 'welcome' } } },
    expect: { changes: [], result: { path: '/etc/motd' } },
  },
  {
    name: 'writes a missing file',
    params,
    hosts: { node001: {} },
    expect: {
      changes: [{ what: '/etc/motd', before: 'absent', after: 'welcome' }],
      writes: { 'node001: /etc/motd': 'welcome' },
      result: { path: '/etc/motd' },
    },
  },
  {
    name: 'refuses a folder',
    params: { path: '/etc/', text: 'welcome' },
    hosts: { node001: {} },
    expect: {
      changes: [{ what: '/etc/', before: 'absent', after: 'welcome' }],
      failure: { code: 'task-failed', message: /is a folder/ },
    },
  },
];
`;
