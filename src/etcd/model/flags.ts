// The flags of etcd, and the values that it accepts for them.

/** The spellings of true and false that Go's `strconv.ParseBool` accepts. */
const TRUE = /^(?:1|t|T|true|True|TRUE)$/;
const BOOLEAN = new RegExp(`${TRUE.source}|^(?:0|f|F|false|False|FALSE)$`);
const DURATION = /^(?:0|(?:[\d.]+(?:ns|us|ms|s|m|h))+)$/;
const URLS = /^(?:https?|unixs?):\/\/[^,/\s]+:\d+(?:,\s*(?:https?|unixs?):\/\/[^,/\s]+:\d+)*$/;
const ANYTHING = /^/;

type Table = readonly (readonly [values: RegExp, names: string])[];

/** The settings whose effect the in-memory cluster has, or with which a member starts and serves whatever valid value they have. */
const MODELLED: Table = [
  [/^-?\d+$/, 'quota-backend-bytes'],
  [/^\d+$/, 'snapshot-count heartbeat-interval election-timeout max-snapshots max-wals'],
  [BOOLEAN, 'pre-vote enable-v2 enable-pprof enable-grpc-gateway initial-election-tick-advance force-new-cluster'],
  [URLS, 'listen-peer-urls listen-client-urls listen-metrics-urls advertise-client-urls initial-advertise-peer-urls'],
  [/^(?:new|existing)$/, 'initial-cluster-state'],
  [/^(?:periodic|revision)$/, 'auto-compaction-mode'],
  [new RegExp(`^\\d+$|${DURATION.source}`), 'auto-compaction-retention'],
  [/^(?:debug|info|warn|error|panic|fatal)$/, 'log-level'],
  [ANYTHING, 'name data-dir wal-dir config-file initial-cluster initial-cluster-token metrics'],
];

/** The other settings of etcd 3.4 to 3.6. In memory, they have no effect. */
const OTHERS: Table = [
  [
    /^-?\d+$/,
    `max-txn-ops max-request-bytes max-concurrent-streams backend-batch-limit auth-token-ttl bcrypt-cost max-learners
    self-signed-cert-validity experimental-compaction-batch-limit experimental-bootstrap-defrag-threshold-megabytes
    experimental-snapshot-catchup-entries`,
  ],
  [
    BOOLEAN,
    `client-cert-auth peer-client-cert-auth auto-tls peer-auto-tls strict-reconfig-check debug enable-log-rotation
    socket-reuse-address socket-reuse-port unsafe-no-fsync experimental-initial-corrupt-check experimental-memory-mlock
    experimental-compact-hash-check-enabled experimental-enable-lease-checkpoint experimental-enable-distributed-tracing
    experimental-enable-lease-checkpoint-persist experimental-peer-skip-client-san-verification
    experimental-stop-grpc-service-on-defrag experimental-txn-mode-write-with-shared-buffer`,
  ],
  [
    DURATION,
    `backend-batch-interval grpc-keepalive-min-time grpc-keepalive-interval grpc-keepalive-timeout raft-read-timeout
    raft-write-timeout experimental-corrupt-check-time experimental-watch-progress-notify-interval
    watch-progress-notify-interval experimental-compact-hash-check-time experimental-compaction-sleep-interval
    experimental-downgrade-check-time experimental-warning-apply-duration experimental-warning-unary-request-duration`,
  ],
  [
    ANYTHING,
    `listen-client-http-urls discovery discovery-fallback discovery-proxy discovery-srv discovery-srv-name proxy cert-file
    key-file trusted-ca-file client-cert-file client-key-file client-crl-file client-cert-allowed-hostname peer-cert-file
    peer-key-file peer-trusted-ca-file peer-client-cert-file peer-client-key-file peer-crl-file peer-cert-allowed-cn
    peer-cert-allowed-hostname cipher-suites tls-min-version tls-max-version cors host-whitelist auth-token logger
    log-format log-outputs log-package-levels log-rotation-config-json feature-gates v2-deprecation
    experimental-backend-bbolt-freelist-type experimental-enable-v2v3 experimental-distributed-tracing-address
    experimental-distributed-tracing-instance-id experimental-distributed-tracing-sampling-rate
    experimental-distributed-tracing-service-name`,
  ],
];

const byName = (table: Table): ReadonlyMap<string, RegExp> =>
  new Map(table.flatMap(([values, names]) => names.split(/\s+/).map(name => [name, values] as const)));

export const MODELLED_FLAGS: ReadonlySet<string> = new Set(byName(MODELLED).keys());
export const FLAG_VALUES = byName([...MODELLED, ...OTHERS]);

/** Later versions of etcd have the experimental flags without that prefix. */
export const valuesOf = (name: string): RegExp | undefined =>
  FLAG_VALUES.get(name) ?? FLAG_VALUES.get(`experimental-${name}`);

export const isFlag = (name: string): boolean => valuesOf(name) !== undefined;

/** Returns the value as etcd understands it, so that `True` and `1` are both `true` for a boolean setting. */
export function normalValue(name: string, value: string): string {
  return valuesOf(name) === BOOLEAN && BOOLEAN.test(value) ? String(TRUE.test(value)) : value;
}
