// Parses the lines of a journal or of a pod's log, and makes them readable.

export interface LogLine {
  readonly atMs: number;
  /** The name under which the line was logged, without the ID of the process. */
  readonly program: string;
  readonly bySystemd: boolean;
  readonly text: string;
}

const DAY_MS = 86_400_000;

/**
 * Matches a line in a pod's log. The examination script adds its own lines for starts and failures, with `kubelet` as
 * the stream name.
 */
const POD_LINE = /^(\d{4}-\S+) (stdout|stderr|kubelet) [FP] (.*)$/;

/**
 * Parses log lines such as `Dec 25 23:03:05.123456 node003 etcd[12]: TEXT`. They are in UTC and lack the year, because
 * systemd 219 has no other format with fractional seconds.
 */
export function parseLines(section: string, clockMs: number): readonly LogLine[] {
  const year = new Date(clockMs).getUTCFullYear();
  return section.split('\n').flatMap((line): LogLine[] => {
    const [, written, stream, message = ''] = POD_LINE.exec(line) ?? [];
    if (written !== undefined)
      return [{ atMs: Date.parse(written), program: 'etcd', bySystemd: stream === 'kubelet', text: message }];
    const [, day, time, program, text] = /^(\w{3} \d\d) ([\d:.]+) \S+ ([^\s:]+): (.*)$/.exec(line) ?? [];
    if (program === undefined || text === undefined) return [];
    const [thisYear = 0, lastYear = 0] = [year, year - 1].map(one => Date.parse(`${day} ${one} ${time} UTC`));
    const atMs = thisYear < clockMs + DAY_MS ? thisYear : lastYear;
    return [{ atMs, program: program.replace(/\[\d+\]$/, ''), bySystemd: program === 'systemd[1]', text }];
  });
}

/** True for a line in which systemd reports a failure. Older versions write "entered failed state". */
export const isFailure = ({ bySystemd, text }: LogLine): boolean =>
  bySystemd && /Failed with result|entered failed state/.test(text);

/**
 * Matches the fields of a JSON log line that are not shown as details, because they are secret, explain nothing or
 * change whenever the message is repeated.
 */
const DULL_FIELD =
  /^(token|level|ts|caller|logger|msg|error|stacktrace|local-member-id|round-tripper-name|rtt|took|start time|expected-duration)$/;

/**
 * Strips the time, level and source from a log line. A JSON line, which may be truncated, is reduced to its message,
 * its error and its remaining fields.
 */
export function plainText(text: string): string {
  const pairs = [...text.matchAll(/[{,]"([\w -]{1,60})":(?:"((?:[^"\\]|\\.){0,700})|(\[[^\]]{0,300}\]|\d+))/g)];
  const fields = new Map(pairs.map(([, name = '', quoted, other]) => [name, quoted?.replaceAll('\\"', '"') ?? other]));
  const details = [...fields].filter(([name, value]) => value && !DULL_FIELD.test(name)).map(pair => pair.join('='));
  const message = [fields.get('msg'), fields.get('error')].filter(Boolean).join(': ');
  const whole = details.length > 0 ? `${message} (${details.join(', ')})` : message;
  const plain = fields.has('msg') ? whole : text.replace(/^[-\d]+ [\d:.]+ [A-Z] \| /, '');
  // Remove a client's token, and the source port, which differs for every connection.
  const shown = plain
    .replace(/(?<=invalid auth token: )\S+/, '…')
    .replace(/(?<=(?:remote-addr=|from ")[\d.]{7,15}):\d+/, '')
    .replace(/\p{Cc}/gu, ' ');
  return shown.length > 400 ? `${shown.slice(0, 280)} … ${shown.slice(-117)}` : shown;
}

/** Removes the numbers and IDs from a log message, so that its repetitions are equal. */
export const withoutNumbers = (message: string): string => message.replace(/[\da-f]{8,}|\d+/g, '');

export function byMessage(lines: readonly LogLine[]): readonly (readonly LogLine[])[] {
  return [...Map.groupBy(lines, ({ text }) => withoutNumbers(plainText(text))).values()];
}
