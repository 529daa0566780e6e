// Reads the model's JSON, and prints it in the formats of etcdctl.
import { type Exit, failed, lines } from '../../commands/program.ts';
import { successWith } from '../terminal.ts';
import type { Call } from './call.ts';

/** etcdctl's exit status for a wrong command line. */
export const BAD_ARGUMENTS = 128;

/** IDs exceed the precision of numbers, so they are hexadecimal strings here. */
export interface Header {
  readonly cluster_id: string;
  readonly member_id: string;
  readonly revision?: number | undefined;
}

const ID_FIELD = '"(?:ID|id|cluster_id|member_id|memberID|leader|lease)":';

export function parseResponse<Response>({ stdout }: Exit): Response {
  const ids = new RegExp(`(${ID_FIELD})(\\d+)`, 'g');
  return JSON.parse(stdout.replace(ids, (_, field, id) => `${field}"${BigInt(id).toString(16)}"`));
}

export function asJson(response: unknown): string {
  const ids = new RegExp(`(${ID_FIELD})"([\\da-f]+)"`, 'g');
  return `${JSON.stringify(response).replace(ids, (_, field, id) => `${field}${BigInt(`0x${id}`)}`)}\n`;
}

export type Row = readonly (string | number | boolean)[];

/** Prints rows as a table, or in the simple format. */
export function asRows({ format }: Pick<Call, 'format'>, titles: readonly string[], rows: readonly Row[]): string {
  if (format !== 'table') return lines(rows.map(row => row.join(', ')));
  const widths = titles.map((title, at) => Math.max(title.length, ...rows.map(row => String(row[at]).length)));
  const lineOf = (cells: Row, pad: (cell: string, width: number) => string): string =>
    `| ${widths.map((width, at) => pad(String(cells[at]), width)).join(' | ')} |`;
  const rule = `+${widths.map(width => '-'.repeat(width + 2)).join('+')}+`;
  const head = lineOf(titles, (title, width) => title.padStart(Math.floor((width + title.length) / 2)).padEnd(width));
  return lines([rule, head, rule, ...rows.map(row => lineOf(row, (cell, width) => cell.padStart(width))), rule]);
}

export function sizeText(bytes: number): string {
  const power = Math.floor(Math.log10(Math.max(bytes, 1)) / 3);
  const size = Math.round((10 * bytes) / 1000 ** power) / 10;
  return `${size.toFixed(size < 10 && power > 0 ? 1 : 0)} ${['B', 'kB', 'MB', 'GB', 'TB'][power]}`;
}

export interface Printer<Response> {
  text(response: Response): string;
  /** Converts the model's response if etcdctl's JSON has another shape. */
  json?(response: Response): unknown;
}

/** Prints the model's response in the call's format. A failure is passed on. */
export function print<Response>(call: Call, exit: Exit, { text, json }: Printer<Response>): Exit {
  if (exit.code !== 0) return exit;
  const response = parseResponse<Response>(exit);
  return successWith(call.format === 'json' ? asJson(json?.(response) ?? response) : text(response));
}

/** Returns the reason in the model's `Error: REASON`. */
export const reasonOf = ({ stderr }: Exit): string => stderr.replace(/^Error: /, '').trim();

/** Gives an error of the model the wording and the exit status that a command of etcdctl has for it. */
export function asEtcdctlError(exit: Exit, code: number, message: (reason: string) => string): Exit {
  return exit.code === 1 ? failed(code, message(reasonOf(exit))) : exit;
}

/** Runs a command with a hexadecimal operand in the form that the model uses, or fails as etcdctl does. */
export async function withId(
  given: string,
  message: (reason: string) => string,
  run: (id: string) => Promise<Exit>,
): Promise<Exit> {
  if (/^[\da-f]{1,16}$/i.test(given)) return await run(BigInt(`0x${given}`).toString(16));
  return failed(BAD_ARGUMENTS, `Error: ${message(`parsing ${JSON.stringify(given)}: invalid syntax`)}`);
}
