// Finds commands that a unit runs before or after etcd, and that keep the member from coming back.
import { posix } from 'node:path';
import type { EtcdSettings } from '../../core/platform/settings.ts';
import { type CommandLine, readCommandLine, readJoinedWords } from '../../host/shell-analysis/read-command-line.ts';

type Member = Pick<EtcdSettings, 'program' | 'dataDir' | 'walDir'>;

interface Hook extends CommandLine {
  readonly directive: string;
  /** True if parts of the command may not run every time. */
  readonly isConditional: boolean;
}

/**
 * Describes a command that removes the member or deletes its data at every restart. `properties` is the output of
 * `systemctl show`. The command itself is not quoted, because it may contain a password.
 */
export function describeHarmfulHook(properties: string, member: Member): string | undefined {
  const hooks = hooksIn(properties);
  // Some sites remove a member at every stop on purpose, and add it again when it starts.
  if (posix.basename(member.program ?? '') !== 'etcd' || hooks.some(mayAddMember)) return undefined;
  for (const hook of hooks.filter(({ isConditional }) => !isConditional)) {
    if (removesMember(hook)) return `${hook.directive} in its unit removes a member from the cluster`;
    const deleted = deletedData(hook, member);
    if (deleted !== undefined) return `${hook.directive} in its unit deletes ${deleted}`;
  }
  return undefined;
}

const HOOK = /^(ExecStartPre|ExecStop|ExecStopPost)=\{ path=\S+ ; argv\[\]=(.*) ; ignore_errors=/gm;
const CONDITION = /&&|\|\||\b(if|case|while|until|exit)\b/;

function hooksIn(properties: string): readonly Hook[] {
  return [...properties.matchAll(HOOK)].map(([, directive = '', command = '']) => ({
    ...readJoinedWords(command),
    directive,
    isConditional: CONDITION.test(command),
  }));
}

function mayAddMember({ directive, commands, effects }: Hook): boolean {
  const adds = effects.some(effect => effect.kind === 'membership' && effect.change.startsWith('add-'));
  const runsUnknownProgram = commands.some(words => !isRm(words) && readCommandLine(words).opaque);
  return directive === 'ExecStartPre' && (adds || runsUnknownProgram);
}

function removesMember({ directive, effects }: Hook): boolean {
  const removes = effects.some(effect => effect.kind === 'membership' && effect.change === 'remove');
  return directive !== 'ExecStartPre' && removes;
}

function deletedData({ commands }: Hook, { dataDir, walDir }: Member): string | undefined {
  const directories = [dataDir, posix.join(dataDir, 'member'), walDir];
  return commands
    .filter(words => isRm(words) && words.some(isRecursiveOption))
    .flatMap(([, ...args]) => args.map(path => path.replace(/\/\*?$/, '')))
    .find(path => directories.includes(path));
}

const isRm = ([program = '']: readonly string[]): boolean => posix.basename(program) === 'rm';

const isRecursiveOption = (word: string): boolean => word === '--recursive' || /^-[a-z]{0,4}r/i.test(word);
