// The flags that the in-memory etcd knows, and the values that it accepts for them.
import type { Flags } from './settings.ts';

const KINDS: readonly (readonly [values: RegExp, names: string])[] = [
  [
    /^-?\d+$/,
    `snapshot-count heartbeat-interval election-timeout quota-backend-bytes max-snapshots max-wals max-txn-ops max-request-bytes
    max-concurrent-streams backend-batch-limit auth-token-ttl bcrypt-cost`,
  ],
  [
    /^(true|false)$/,
    `client-cert-auth peer-client-cert-auth auto-tls peer-auto-tls force-new-cluster pre-vote strict-reconfig-check enable-v2 enable-pprof
    enable-grpc-gateway initial-election-tick-advance experimental-initial-corrupt-check`,
  ],
  [
    /^/,
    `name data-dir wal-dir config-file listen-peer-urls listen-client-urls listen-metrics-urls listen-client-http-urls advertise-client-urls
    initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token discovery discovery-srv proxy cert-file key-file
    trusted-ca-file client-cert-file client-key-file client-crl-file peer-cert-file peer-key-file peer-trusted-ca-file peer-client-cert-file
    peer-client-key-file peer-crl-file cipher-suites tls-min-version auth-token auto-compaction-mode auto-compaction-retention metrics logger
    log-level log-outputs backend-batch-interval grpc-keepalive-min-time grpc-keepalive-interval grpc-keepalive-timeout feature-gates
    experimental-corrupt-check-time experimental-watch-progress-notify-interval watch-progress-notify-interval`,
  ],
];

export const FLAG_VALUES: ReadonlyMap<string, RegExp> = new Map(
  KINDS.flatMap(([values, names]) => names.split(/\s+/).map(name => [name, values] as const)),
);

/**
 * Returns the message with which etcd rejects these settings. An unknown name is an error only on the command line,
 * `argv`.
 */
export function whyRejected(flags: Flags, argv: readonly string[]): string | undefined {
  const unknown = argv.map(word => /^--([\w-]+)/.exec(word)?.[1]).find(name => name && !FLAG_VALUES.has(name));
  if (unknown) return `flag provided but not defined: -${unknown}`;
  const [name, value] = [...flags].find(([one, text]) => FLAG_VALUES.get(one)?.test(text) === false) ?? [];
  if (name !== undefined) return `invalid value "${value}" for flag -${name}: parse error`;
  const [heartbeat, election] = [flags.get('heartbeat-interval') ?? 100, flags.get('election-timeout') ?? 1000];
  if (5 * Number(heartbeat) <= Number(election)) return undefined;
  return `--election-timeout[${election}ms] should be at least as 5 times as --heartbeat-interval[${heartbeat}ms]`;
}
