import { Failure } from '../../core/failure.ts';
import type { Out } from '../../core/host.ts';
import { type Static, Type } from '../../core/schema.ts';

/** A time or duration is null if the command did not run. */
const timeOrNull = (description: string) => Type.Union([Type.String(), Type.Null()], { description });

/** The result of `command`, `shell`, `script` and `raw`. */
export const commandResult = Type.Object({
  cmd: Type.Union([Type.Array(Type.String()), Type.String()], {
    description: 'The command as a list of words; the command line for `shell`.',
  }),
  rc: Type.Integer({ description: 'The exit status, or 128 + n if signal n ended the command.' }),
  stdout: Type.String({ description: 'Without trailing newlines.' }),
  stderr: Type.String(),
  stdout_lines: Type.Array(Type.String()),
  stderr_lines: Type.Array(Type.String()),
  start: timeOrNull('When it started, such as `2026-04-01 08:30:00.000000`, in UTC.'),
  end: timeOrNull('When it ended.'),
  delta: timeOrNull('How long it ran, such as `0:00:01.500000`.'),
  msg: Type.String({ description: "Why it failed or did not run; otherwise ''." }),
});

export type CommandResult = Static<typeof commandResult>;

/**
 * Runs a command and sets `cmd` in its result or failure to the command as written in the playbook. `program` is its
 * name in messages.
 */
export async function reportedAs<R>(
  cmd: CommandResult['cmd'],
  program: string | undefined,
  run: () => Promise<R>,
): Promise<R> {
  try {
    return { ...(await run()), cmd };
  } catch (error) {
    if (!(error instanceof Failure) || error.code !== 'command-failed') throw error;
    const { code, message, advice, result } = error;
    throw new Failure(code, program === undefined ? message : message.replace(/^\S+ ended/, `${program} ended`), {
      result: { ...result, cmd },
      ...advice,
    });
  }
}

export function resultOf(
  argv: readonly string[],
  out: Out,
  { strip_empty_ends }: { readonly strip_empty_ends: boolean },
): CommandResult {
  const [stdout, stderr] = [out.stdout, out.stderr].map(text => (strip_empty_ends ? trimNewlines(text) : text));
  return {
    cmd: [...argv],
    rc: out.code,
    stdout: stdout ?? '',
    stderr: stderr ?? '',
    stdout_lines: linesOf(stdout),
    stderr_lines: linesOf(stderr),
    start: null,
    end: null,
    delta: null,
    msg: '',
  };
}

/** Formats the start, end and duration as Python does, with microseconds. */
export function timesOf(startMs: number, { durationMs }: Out): Pick<CommandResult, 'start' | 'end' | 'delta'> {
  const time = (ms: number): string => `${new Date(ms).toISOString().replace('T', ' ').replace('Z', '')}000`;
  const hours = Math.floor(durationMs / 3_600_000);
  return {
    start: time(startMs),
    end: time(startMs + durationMs),
    delta: `${hours}:${time(durationMs).slice(14)}`,
  };
}

/**
 * Returns the result for a command that could not start because its program or working directory is missing or
 * unusable. As in Ansible, that is not a change. A missing program is reported by `setsid` or `timeout`, which start
 * each command.
 */
export function whyNotStarted([program = '']: readonly string[], { code, stderr }: Out) {
  const noDirectory = code === 125 ? /^\S+: (?:line )?\d+: cd: (.+)\n$/.exec(stderr)?.[1] : undefined;
  if (noDirectory !== undefined) return { msg: `Unable to change directory: ${noDirectory}`, changed: false };
  const reason = /^(?:\S*\/)?(?:timeout: failed to run command|setsid: failed to execute) .*: ([^:\n]+)\n$/.exec(
    stderr,
  )?.[1];
  if (reason === undefined || (code !== 126 && code !== 127)) return undefined;
  const [rc = 2] = Object.entries(ERRORS).flatMap(([number, text]) => (text === reason ? [Number(number)] : []));
  return { rc, msg: `${program} cannot be run: ${reason}`, stderr: '', stderr_lines: [], changed: false };
}

/** Errors of execve(2), by number. */
const ERRORS: Readonly<Record<number, string>> = {
  2: 'No such file or directory',
  8: 'Exec format error',
  13: 'Permission denied',
};

/** Removes trailing newlines. A regular expression ending in `+$` would take hours for a million blank lines. */
function trimNewlines(text: string): string {
  let end = text.length;
  while (end > 0 && '\r\n'.includes(text.charAt(end - 1))) end -= 1;
  return text.slice(0, end);
}

const linesOf = (text = ''): string[] => (text === '' ? [] : trimNewlines(text).split(/\r?\n/));

/** Returns the command's last line of output, as a suffix for messages. */
export function lastOutputLine({ stdout_lines, stderr_lines }: CommandResult): string {
  const line = stderr_lines.at(-1) ?? stdout_lines.at(-1);
  return line === undefined ? '' : `: ${line}`;
}
