import { readFileSync } from 'node:fs';
import { Failure } from '../../core/failure.ts';
import { INPUT_FILE, type RunOptions, VARIABLE_NAME } from '../../core/host.ts';
import { nameOfScript } from '../scripts/named-script.ts';
import { quote, quoteArgument } from './quote.ts';

/**
 * The program that answers at the remote end of a channel, with its comments stripped. Its protocol is described in
 * `driver.sh`.
 */
const DRIVER = readFileSync(new URL('./driver.sh', import.meta.url), 'utf8').replace(/^ *#.*\n/gm, '');

/** Identifies the run and the host for which the driver keeps records. */
export interface RecordOwner {
  /** The run's ID, which is safe to use as a file name. */
  readonly run: string;
  /** The host's inventory name. One machine can have several such names. */
  readonly host: string;
}

export interface Driver {
  /** A one-line command that makes the remote login shell load the program from stdin. */
  readonly command: string;
  /** The source of the driver script, which is the same for all hosts of a run. */
  readonly text: string;
}

/** Builds the driver script for a run. After the script, the caller must send a line with the host's `recordName`. */
export function driver(run: string, graceMs: number): Driver {
  const text = `run=${quote(run)}; grace=${Math.ceil(graceMs / 100)}; patience=${Math.ceil(graceMs / 1000)}\n${DRIVER}`;
  return { command: loaderOf(text), text };
}

/**
 * Returns shell code that reads exactly this program from stdin and runs it. It uses `dd`, because BusyBox's `head -c`
 * would also consume the input that follows.
 */
export function loaderOf(program: string): string {
  return `eval "$(dd bs=${Buffer.byteLength(program)} count=1 iflag=fullblock status=none)"`;
}

/** The name of a host, safe as a file name. */
export const recordName = (host: string): string => host.replaceAll(/[^\w.-]/g, '_');

/** How long after a job's time limit the host ends the job itself, in case quorate no longer can. */
const UNATTENDED_MS = 30_000;

/** The options that affect the command line. The input is sent separately. */
export type CommandOptions = Pick<RunOptions, 'cwd' | 'environment' | 'sharesSession' | 'timeoutMs'>;

/**
 * Builds `export` statements. They must never appear on a command line, which every user of the host can read. Throws
 * Failure `invalid-value`.
 */
export function exportStatements(environment: CommandOptions['environment'] = {}): readonly string[] {
  return Object.entries(environment).map(([name, value]) => {
    if (!VARIABLE_NAME.test(name)) throw new Failure('invalid-value', `“${name}” cannot be the name of a variable`);
    return `export ${name}=${quote(value)}`;
  });
}

/** One of quorate's scripts, which a driver gets only once and then keeps in a variable. */
export interface KeptScript {
  readonly variable: string;
  readonly quoted: string;
}

/** The position of the script in `sh -c SCRIPT`. */
const SCRIPT_AT = 2;

export function keptScriptOf(argv: readonly string[]): KeptScript | undefined {
  const text = argv[SCRIPT_AT] ?? '';
  const name = nameOfScript(text);
  if (name === undefined || text.includes(INPUT_FILE)) return undefined;
  return { variable: `quorate_${name.replaceAll('-', '_')}`, quoted: quote(text) };
}

/** Builds the COMMAND field of the driver's `run` request. Environment values do not appear in the process list. */
export function commandText(
  argv: readonly string[],
  options: CommandOptions,
  hasInput: boolean,
  kept?: KeptScript,
): string {
  const file = '"$base/$id.input"';
  const usesFile = argv.some(a => a.includes(INPUT_FILE));
  const words = argv.map((word, at) => (kept && at === SCRIPT_AT ? `"$${kept.variable}"` : quoteArgument(word, file)));
  return [
    ...(options.cwd === undefined ? [] : [`cd -- ${quote(options.cwd)} || exit 125`]),
    ...(usesFile ? ['exec < /dev/null'] : []),
    ...(usesFile && !hasInput ? [`true > ${file}`] : []),
    ...exportStatements(options.environment),
    `${inGroup(words[0] ?? '', options)} ${words.join(' ')}`,
  ].join('; ');
}

/**
 * Returns shell code that starts a command in its own process group. A missing command is left for `timeout` to report,
 * with a message that `command-result` recognizes, because old versions of `setsid` have no distinct exit status for
 * it.
 */
function inGroup(command: string, { timeoutMs, sharesSession }: CommandOptions): string {
  const seconds = timeoutMs === undefined ? 0 : Math.ceil((timeoutMs + UNATTENDED_MS) / 1000);
  const lead = seconds === 0 && !sharesSession ? '$lead' : `$with_limit ${seconds}`;
  return `command -v ${command} > /dev/null || { lead="$with_limit 0"; LC_ALL=C; }; exec ${lead}`;
}
