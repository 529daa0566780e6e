// Simulates etcdctl as users type it. The model's basic etcdctl accepts only the options that quorate uses, and prints
// JSON. test/memory-cluster/etcdctl.integration.test.ts compares every command here with the real program.
import { type Exit, failed } from '../../commands/program.ts';
import type { TypedProgram } from '../terminal.ts';
import { Call, type Command, GLOBAL_OPTIONS, variableOf } from './call.ts';
import { dataCommands } from './data.ts';
import { endpointCommands } from './endpoints.ts';
import { memberCommands } from './members.ts';
import { snapshotCommands } from './snapshots.ts';

export const etcdctlCommands: ReadonlyMap<string, Command> = new Map(
  Object.entries({
    version: { run: (call: Call) => call.request(['version']) },
    ...dataCommands,
    ...endpointCommands,
    ...memberCommands,
    ...snapshotCommands,
  }),
);

export const etcdctl: TypedProgram = async (words, terminal, program) => {
  const call = new Call(terminal, program, words);
  const installed = await call.ask(['version']);
  if (installed.code !== 0) return installed;
  const length = etcdctlCommands.has(call.words[0] ?? '') ? 1 : 2;
  const command = etcdctlCommands.get(call.words.slice(0, length).join(' '));
  const operands = call.words.slice(length);
  if (!command || !accepts(command, call, operands)) return await whyUnreachable(call);
  return whyShadowed(call) ?? (await command.run(call, operands));
};

function accepts(
  { operands: counts = [0], options = '', hasTable }: Command,
  call: Call,
  operands: readonly string[],
): boolean {
  const known = [...GLOBAL_OPTIONS, ...options.split(' ')];
  const formats = hasTable ? ['simple', 'json', 'table'] : ['simple', 'json'];
  return (
    counts.includes(operands.length) &&
    formats.includes(call.format) &&
    call.flags.keys().every(name => known.includes(name))
  );
}

/** The model lacks most requests about users and roles, but it knows whether they would reach a member. */
async function whyUnreachable(call: Call): Promise<Exit | undefined> {
  if (!['user', 'role', 'auth'].includes(call.words[0] ?? '')) return undefined;
  const exit = await call.ask(['member', 'list']);
  return exit.code === 0 ? undefined : exit;
}

/** etcdctl refuses an option that is both a flag and a variable, as `--endpoints` is after `module load etcd`. */
function whyShadowed({ flags, terminal, words }: Call): Exit | undefined {
  const isLocal = /^(?:version|snapshot (?:status|restore))\b/.test(words.join(' '));
  const variable = [...flags.keys()].map(variableOf).find(name => terminal.job.environment?.[name]);
  if (isLocal || variable === undefined) return undefined;
  const remedy = 'either unset environment variable or disable flag';
  return failed(
    1,
    `conflicting environment variable "${variable}" is shadowed by corresponding command-line flag (${remedy})`,
  );
}
