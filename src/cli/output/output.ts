import type { RunEvent } from '../../core/event.ts';
import { isRecord, type Json } from '../../core/value.ts';
import { visible } from './text/format.ts';

/** Lines of output shown for a failed command; `-v` and `quorate runs show` show all. */
const LAST = 20;

/** Properties of a result that are shown elsewhere: the output of commands and the status. */
const KNOWN: ReadonlySet<string> = new Set([
  'stdout',
  'stderr',
  'stdout_lines',
  'stderr_lines',
  'results',
  'item',
  'changed',
  'failed',
  'skipped',
  'message',
  'msg',
]);

type Ended = Pick<Extract<RunEvent, { type: 'ended' }>, 'status' | 'result' | 'error' | 'command'>;

/**
 * Returns the output of a task's command: for a failure what ran and its last lines, otherwise only with `-v`. `-vv` adds the rest
 * of the result. `verbose` is the number of `-v` options.
 */
export function outputOf(ended: Ended, verbose: number): readonly string[] {
  return [...labelledLines('command', ended.command, Number.POSITIVE_INFINITY), ...resultLines(ended, verbose)];
}

function resultLines({ status, result, error }: Ended, verbose: number): readonly string[] {
  if (!isRecord(result)) return [];
  const most = verbose > 0 ? Number.POSITIVE_INFINITY : LAST;
  const printed = ['stdout', 'stderr'].flatMap(name => labelledLines(name, result[name], most));
  if (verbose > 0) return [...printed, ...(verbose > 1 ? fieldLines(result) : [])];
  if (!['failed', 'ignored', 'rescued'].includes(status)) return [];
  // Omit a single line of output if the error message already ends with it.
  const [only = ''] = printed;
  const isSaid = printed.length === 1 && error?.message.endsWith(only.replace(/^std(out|err): /, ''));
  return isSaid ? [] : printed;
}

/** A single line follows its label, and several are indented below it. */
function labelledLines(label: string, text: Json | undefined, most: number): readonly string[] {
  const lines = typeof text === 'string' && text.trim() !== '' ? visible(text).trimEnd().split('\n') : [];
  const left = lines.length - most;
  if (lines.length < 2) return lines.map(line => `${label}: ${line}`);
  const shown = left > 0 ? [`… ${left} earlier lines; -v shows them`, ...lines.slice(-most)] : lines;
  return [`${label}:`, ...shown.map(line => `  ${line}`)];
}

function fieldLines(result: Readonly<Record<string, Json>>): readonly string[] {
  return Object.entries(result).flatMap(([name, value]) =>
    KNOWN.has(name) ? [] : [visible(`${name}: ${JSON.stringify(value)}`)],
  );
}
