// The time in the name of a copy.

const STAMP = /(?:^|[/:])etcd-[\w.-]+-(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(?:-[\w.-]+)?$/;

/** Returns the time in the name of a copy that quorate or its schedule has made. A snapshot's content has no time. */
export function timeInName(path: string): number | undefined {
  const [, year, month, day, hour, minute, second] = STAMP.exec(path) ?? [];
  return Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`) || undefined;
}
