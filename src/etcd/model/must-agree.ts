import type { EtcdSettings } from './settings.ts';

/** etcd misbehaves if members differ in these settings. The values are its defaults. */
export const MUST_AGREE: ReadonlyMap<string, string> = new Map([
  ['--heartbeat-interval', '100'],
  ['--election-timeout', '1000'],
  ['--quota-backend-bytes', '2147483648'],
  ['--max-request-bytes', '1572864'],
  ['--max-txn-ops', '128'],
  ['--enable-v2', 'false'],
]);

/** Returns the limits and timeouts that all `others` share and in which `own` differs, as flags without dashes. */
export function lackingLimits(own: EtcdSettings, others: readonly EtcdSettings[]): Record<string, string> {
  const lacking = [...MUST_AGREE].flatMap(([flag, usual]) => {
    const name = flag.slice('--'.length);
    const valueIn = ({ values }: EtcdSettings): string => values.get(name)?.value ?? usual;
    const [value, ...differing] = new Set(others.map(valueIn));
    return value !== undefined && differing.length === 0 && value !== valueIn(own) ? [[name, value]] : [];
  });
  return Object.fromEntries(lacking);
}
