// Words what a copy holds, in the same way for every plan that uses one.

export interface CopyFigures {
  /** Undefined if the name of the copy has no time. */
  readonly takenMs: number | undefined;
  readonly revision: number;
  readonly keyCount: number;
}

export function describeCopy(name: string, { takenMs, revision, keyCount }: CopyFigures): string {
  const time = takenMs === undefined ? 'at an unknown time' : `at ${utcTime(takenMs)}`;
  return `${name} was taken ${time}, and has ${keyCount} keys at revision ${revision}`;
}

export const utcTime = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19).replace('T', ' ')} UTC`;

const STAMP = /(?:^|[/:])etcd-[\w.-]+-(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(?:-[\w.-]+)?$/;

/** Returns the time in the name of a copy that quorate or its schedule has made. A snapshot's content has no time. */
export function timeInName(path: string): number | undefined {
  const [, year, month, day, hour, minute, second] = STAMP.exec(path) ?? [];
  return Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`) || undefined;
}
