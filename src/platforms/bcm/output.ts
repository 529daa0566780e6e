import type { Out } from '../../core/host.ts';

/** The exit status and output of a cmsh process. */
export type CmshOutput = Omit<Out, 'durationMs'>;

export interface CmshProblem {
  /**
   * The kind of error. `missing` means that a named object does not exist, and `no-cmsh` that cmsh is not installed on
   * the host.
   */
  readonly kind: 'missing' | 'not-connected' | 'no-cmsh' | 'refused';
  /** cmsh's own error message, on one line. */
  readonly message: string;
}

// biome-ignore lint/complexity/useRegexLiterals: a literal would hold a control character.
const ANSI = new RegExp('\\x1b\\[[0-9;?]*[A-Za-z]', 'g');

/** Matches an event message, which cmsh can print at any time, even at the end of another line. */
const EVENT = /(Mon|Tue|Wed|Thu|Fri|Sat|Sun) [A-Z][a-z]{2} +\d{1,2} \d\d:\d\d:\d\d \d{4} \[[a-z]+\] .*$/;

const ERRORS: readonly (readonly [CmshProblem['kind'], RegExp])[] = [
  ['not-connected', /Not connected|CMMain::/],
  ['missing', /Unable to find/],
  ['refused', /Command not found|Illegal option|No such property/],
  ['refused', /^\s*error:|elements? (?:was|were) not found|(?:above|exceeds|greater than) (?:the |its )?maximum/i],
];

/** Matches the status of a device. Its remark can quote any error, which is not one of cmsh. */
const DEVICE_STATUS = /^\s*[\w.-]+ \.+ +\[/;

/** Returns the non-empty lines of cmsh's output, without colours, event messages and trailing spaces. */
export function cleanLines(text: string): string[] {
  return text
    .replace(ANSI, '')
    .split(/\r?\n/)
    .map(line => line.replace(EVENT, '').trimEnd())
    .filter(line => line !== '');
}

/**
 * Finds an error in cmsh's output. The exit status is not enough: cmsh has been seen to exit with 0 and print its error
 * on stdout. The absence of an error does not prove that a change was made, so read the change back.
 */
export function problemIn({ code, stdout, stderr }: CmshOutput): CmshProblem | undefined {
  const lines = [...cleanLines(stderr), ...cleanLines(stdout)].filter(line => !DEVICE_STATUS.test(line));
  for (const [kind, pattern] of ERRORS) {
    const message = lines.find(line => pattern.test(line));
    if (message !== undefined) return { kind, message };
  }
  const rows = validationRows(lines);
  const faults = code === 0 ? rows.filter(row => !/\bwarning:/i.test(row)) : rows;
  if (faults.length > 0) return { kind: 'refused', message: faults.join('; ') };
  if (code === 0) return undefined;
  if (code === 126 || code === 127) return { kind: 'no-cmsh', message: lines[0] ?? 'there is no cmsh here' };
  return { kind: 'refused', message: lines[0] ?? `cmsh ended with status ${code} and no output` };
}

/** Returns the rows of cmsh's table of validation problems for a commit, as `FIELD: MESSAGE`. */
function validationRows(lines: readonly string[]): readonly string[] {
  const header = lines.findIndex(line => /^(Code\s+)?Field\s+Message/.test(line));
  if (header < 0) return [];
  const rows = lines.slice(header + 1).filter(row => !isRule(row) && !row.startsWith('Successfully '));
  return rows.map(row =>
    row
      .trim()
      .replace(/^\d+\s+/, '')
      .replace(/\s{2,}/g, ': '),
  );
}

/** True for the line of dashes below a table header. */
export function isRule(line: string): boolean {
  return /^[-\s]+$/.test(line);
}
