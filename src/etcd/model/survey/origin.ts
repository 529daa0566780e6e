// Reads how and when a member's data began from the first segment of its write-ahead log. Unlike the journal and the times of
// files, that segment is the same on every system, and survives a reboot and a copy. etcd deletes it after about 320 MB of log.

export interface Origin {
  /** True if the log has the history of its cluster from the first entry, and does not continue a snapshot. */
  readonly isFromNothing: boolean;
  /** True if a restore has written the log: the entries that add its members are followed by a snapshot. */
  readonly isRestored: boolean;
  /** When the member first started, or else the first of its peers. It is unknown until they have elected a leader. */
  readonly startedMs: number | undefined;
  /** The time in the first request of a history that began from nothing. All members of that history have the same. */
  readonly historyMs: number | undefined;
}

// The records are cut off, so that they hold no values of keys, and a decoder of whole messages cannot read them.
const VARINT = '(?:[89a-f].){0,9}[0-7].';
const record = (type: string, data: string): RegExp => new RegExp(`^08${type}(?:10${VARINT})?1a${VARINT}${data}`);
const ENTRY = record('02', `(?:08..)?10${VARINT}18(${VARINT})`);
/** A request begins with its ID in the v2 API, and with a header (field 100) that has the ID in the v3 API. */
const REQUEST = record('02', `(?:0800)?10${VARINT}18${VARINT}22${VARINT}(?:a206${VARINT})?08((?:[89a-f].){5,9}[0-7].)`);
/** Every log also begins with the record of a snapshot at index 0, which stands for none. */
const SNAPSHOT = record('05', '08(?!00)');
const SNAPSHOT_INDEX = record('05', `08(${VARINT})`);

/** Parses the hexadecimal records that member-data.sh prints. They are followed by `end` if the log has no more. */
export function originOf(printed: string, memberId: string, nowMs: number): Origin {
  const records = withoutOverwritten(printed.trim().split(' '));
  const ids = records.flatMap(hex => numberIn(REQUEST, hex) ?? []);
  const [first] = ids;
  const memberRequestId = ids.find(id => id >> 48n === BigInt.asUintN(16, BigInt(`0x${memberId}`))) ?? first;
  const sequel = records.find(hex => REQUEST.test(hex) || SNAPSHOT.test(hex) || hex === 'end');
  const hasFirstEntry = records.some(hex => numberIn(ENTRY, hex) === 1n);
  const isFromNothing = hasFirstEntry && sequel !== undefined && !SNAPSHOT.test(sequel);
  // A founder that has joined late has its first entries and a snapshot too, but that is far ahead of them.
  const snapshotIndex = numberIn(SNAPSHOT_INDEX, sequel ?? '');
  return {
    isFromNothing,
    isRestored:
      hasFirstEntry && snapshotIndex !== undefined && records.some(hex => numberIn(ENTRY, hex) === snapshotIndex),
    startedMs: timeIn(memberRequestId, nowMs),
    historyMs: isFromNothing ? timeIn(first, nowMs) : undefined,
  };
}

/** True if the printed records are the whole log, and none of them is a request. */
export function isUnusedLog(printed: string): boolean {
  const records = printed.trim().split(' ');
  return records.includes('end') && !records.some(hex => REQUEST.test(hex));
}

/** A new leader replaces the entries that were not committed, by appending others with the same indexes. */
function withoutOverwritten(records: readonly string[]): readonly string[] {
  const indexes = records.map(hex => numberIn(ENTRY, hex));
  return records.filter((_, at) => {
    const index = indexes[at];
    return index === undefined || indexes.slice(at + 1).every(later => later === undefined || later > index);
  });
}

function numberIn(pattern: RegExp, hex: string): bigint | undefined {
  const varint = pattern.exec(hex)?.[1];
  if (varint === undefined) return undefined;
  return Buffer.from(varint, 'hex').reduceRight((value, byte) => (value << 7n) | BigInt(byte & 0x7f), 0n);
}

/**
 * The ID of a request has 16 bits of its member's ID, the low 40 bits of the time in milliseconds at which that process
 * started, and 8 bits of a counter (etcd's pkg/idutil). The time repeats every 35 years, so the nearest one is meant.
 */
function timeIn(id: bigint | undefined, nowMs: number): number | undefined {
  if (id === undefined || !Number.isSafeInteger(nowMs)) return undefined;
  return nowMs + Number(BigInt.asIntN(40, (id >> 8n) - BigInt(nowMs)));
}
