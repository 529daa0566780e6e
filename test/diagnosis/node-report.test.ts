import { describe, expect, test } from 'vitest';
import { isRepairedSince } from '../../src/diagnosis/checks/obstacles.ts';
import type { HostSettings } from '../../src/etcd/model/settings.ts';
import { readNodeReport } from '../../src/facts/host/read-node-report.ts';
import { journalLine } from '../../src/memory-cluster/commands/examine.ts';
import { parseSettings } from '../../src/platforms/systemd/read-settings.ts';
import { settingsPrinted } from '../support/settings-printed.ts';

const NO_SETTINGS: HostSettings = {
  unit: { load: 'loaded', state: 'failed', file: undefined },
  ...{ running: undefined, others: [], nextStart: undefined, afterReload: undefined, unreadable: [] },
};

/** Frames the sections as a host does: a bar before each line, and the marks of all facts in place of `== end`. */
function asDelivered(text: string, facts = ['data', 'certificates', 'log', 'properties']): string {
  const marks = facts.map(fact => `== delivered-${fact}`).join('\n');
  return text.replace('== end', marks).replace(/^(?!== )/gm, '|');
}

const read = (text: string, settings = NO_SETTINGS) => readNodeReport(asDelivered(text), settings)?.report;

const START = 'Dec 17 19:15:00.000000 node003 systemd[1]: Starting etcd of kube-default...';
const line = (text: string, second = 1): string => `Dec 17 19:15:0${second}.500000 node003 etcd[12]: ${text}`;

const output = (log: readonly string[], errors = ''): string =>
  `
== clock
1797534913.500000000
1000.00 900.00

== ports
0016
0100007F:094B

== unit
LoadState=loaded
ActiveState=failed
ExecMainCode=2
ExecMainStatus=9
ActiveEnterTimestampMonotonic=5000000
InactiveEnterTimestampMonotonic=990000000

== data
directory=/data/etcd
there=yes
size-kib=1000
free-kib=10
free-inodes=7
file-system=/data

== log
${log.join('\n')}

== errors
${errors}

== end
`;

test('a node report is parsed into the state of the unit, the disk and the data', () => {
  expect(read(output([START, START]))).toMatchObject({
    clockMs: 1797534913500,
    unit: { exists: true, state: 'failed', lastExit: 'signal 9', sinceMs: 1797534903500 },
    listeners: [{ port: 22 }, { port: 2379, address: '127.0.0.1' }],
    recentStarts: 2,
    data: { directory: '/data/etcd', exists: true, writable: true },
    disk: { sizeBytes: 1_024_000, freeBytes: 10_240, freeInodes: 7 },
  });
});

describe('a crash loop that goes on during the examination, which begins at 19:15:13.5', () => {
  const FAILED = "Dec 17 19:15:02.000000 node003 systemd[1]: etcd.service: Failed with result 'exit-code'.";
  const CRASH = [START, line('panic: freepages: failed to get all reachable pages'), FAILED];
  const changedAt = (time: string) =>
    read(output(CRASH).replace('== log', `== changed\n2026-12-17 ${time}.000000000 +0000\n\n== log`));

  test('does not look repaired because a later start has touched the data', () => {
    expect(isRepairedSince(changedAt('19:15:14'))).toBe(false);
    expect(isRepairedSince(changedAt('19:15:12'))).toBe(true);
  });

  test('keeps the signs of its last failure, although the next start has not failed yet', () => {
    const signsAfter = (time: string) => read(output([...CRASH, START.replace('19:15:00', time)]))?.signs;
    expect(signsAfter('19:15:14')).toContain('corrupt');
    expect(signsAfter('19:15:05')).not.toContain('corrupt');
  });

  test('is over if a repair and a start only seem to lie ahead, because the clock was set back', () => {
    expect(isRepairedSince(changedAt('20:05:00'))).toBe(true);
    expect(read(output([...CRASH, START.replace('19:15:00', '20:05:00')]))?.signs).not.toContain('corrupt');
  });
});

test('a process that was seen just before its start failed does not count, unless it listens', () => {
  const seen = parseSettings(settingsPrinted({ flags: ['--data-dir=/data/etcd'] }));
  const failed = output([START, "Dec 17 19:15:02.000000 node003 systemd[1]: etcd.service: Failed with result 'x'."]);
  expect(read(failed.replace('0100007F:094B', ''), seen)?.unit.hasProcess).toBe(false);
  expect(read(failed, seen)?.unit.hasProcess).toBe(true);
});

test.each(['', 'sh: systemctl: not found', output([]).replace('== end', ''), '== clock\nnever\n\n== end\n'])(
  'the invalid output %j yields no node report',
  text => expect(read(text)).toBeUndefined(),
);

test('a host that runs out of time keeps the facts that it has delivered, and the others count as not read', () => {
  const { report, unread } = readNodeReport(asDelivered(output([START]), ['data', 'certificates']), NO_SETTINGS);
  expect(unread).toEqual(['log', 'properties']);
  expect(report).toMatchObject({ unit: { state: 'failed' }, disk: { freeBytes: 10_240 }, recentStarts: 0 });
});

describe("parsing etcd's log", () => {
  const reportOf = (...log: string[]) => read(output(log));

  test.each([
    ['2026-12-17 19:15:01.0 C | etcdmain: write /var/lib/etcd/member/wal/0.tmp: no space left on device', 'no-space'],
    ['2026-12-17 19:15:01.0 C | etcdmain: member bd786940e5446229 has already been bootstrapped', 'data-gone'],
    ['2026-12-17 19:15:01.0 C | etcdserver: read wal error (walpb: crc mismatch) and cannot be repaired', 'corrupt'],
    ['{"level":"fatal","msg":"failed to read WAL, cannot be repaired","error":"wal: crc mismatch"}', 'corrupt'],
    ['2026-12-17 19:15:01.0 E | rafthttp: request cluster ID mismatch (got a want b)', 'other-cluster'],
    ['flag provided but not defined: -snapshot-cuont', 'bad-option'],
  ])('recognizes the symptom in: %s', (text, sign) => {
    expect(reportOf(START, line(text))?.signs).toContain(sign);
  });

  test('counts only the failures of the last ten minutes', () => {
    const systemd = (second: number, text: string) => journalLine(second * 1000, `systemd[1]: ${text}`);
    const log = [
      systemd(1797530000, "etcd.service: Failed with result 'exit-code'."),
      systemd(1797534700, "etcd.service: Failed with result 'core-dump'."),
      systemd(1797534800, 'Unit etcd.service entered failed state.'),
      systemd(1797534900, 'etcd.service: Deactivated successfully.'),
    ];
    expect(reportOf(...log)?.recentFailures).toBe(2);
  });

  test('ignores errors from before the latest start', () => {
    const later = START.replace(':00.0', ':05.0');
    expect(reportOf(START, line('no space left on device'), later)?.signs).toEqual(new Set());
  });

  test('extracts the last error without its time, level and control characters', () => {
    expect(
      reportOf(START, line('2026-12-17 19:15:01.123456 C | etcdmain: no\u001b[31m way, panic: x'))?.lastWords,
    ).toBe('etcdmain: no [31m way, panic: x');
    expect(reportOf(START, line('{"level":"fatal","msg":"discovery failed","error":"no \\"x\\""}'))?.lastWords).toBe(
      'discovery failed: no "x"',
    );
  });

  test('falls back on the last severe line if no known pattern matches', () => {
    expect(read(output([START], line('listen tcp: no such address')))?.lastWords).toBe('listen tcp: no such address');
  });

  test('does not report a line that every member without peers logs as the cause', () => {
    const symptom = line('failed to find member c5032109f2ecd00f in cluster 47feed47d737dcd9');
    expect(read(output([START], symptom))?.lastWords).toBeUndefined();
    expect(read(output([START], `${line('listen tcp: no such address')}\n${symptom}`))?.lastWords).toMatch(/^listen/);
  });

  test('quotes the fields of a log entry along with its message', () => {
    const json =
      '{"level":"fatal","ts":"0","msg":"conflicting environment variable","environment-variable":"ETCD_NAME","stacktrace":"go.e';
    expect(reportOf(START, line(json))?.lastWords).toBe(
      'conflicting environment variable (environment-variable=ETCD_NAME)',
    );
  });

  test('ignores the errors of earlier starts even if the unit only logs "Started"', () => {
    const started = START.replace('Starting', 'Started').replace(':00.0', ':05.0');
    expect(reportOf(line('error verifying flags'), started)?.signs).toEqual(new Set());
  });

  test('takes the reason for a crash from its first line', () => {
    const crash = ['runtime/cgo: pthread_create failed: Resource temporarily unavailable', 'fatal error: abort'];
    expect(reportOf(START, ...crash.map(text => line(text)))?.lastWords).toBe(crash[0]);
  });

  test('sorts lines from last year before lines from this year', () => {
    const newYear = output([line('no space left on device'), START.replace('Dec 17', 'Jan 01')]);
    expect(read(newYear.replace('1797534913.5', `${Date.UTC(2027, 0, 2) / 1000}.0`))?.signs).toEqual(new Set());
  });

  test('counts elections, unless they follow a start or a leadership transfer', () => {
    const at = (agoS: number, text: string): string => journalLine((1797534913 - agoS) * 1000, text);
    const won = (agoS: number): string => at(agoS, 'etcd[12]: a1 became leader at term 7');
    const elections = [won(700), won(195), at(100, 'etcd[12]: received MsgTimeoutNow'), won(99), won(50), won(20)];
    const text = output([at(200, 'systemd[1]: Starting etcd...')]);
    expect(read(text.replace('== end', `== elections\n${elections.join('\n')}\n== end`))?.electionAgesMs).toHaveLength(
      2,
    );
  });

  test('extracts the members that were added and removed', () => {
    const plain = 'membership: added member a1 [https://10.141.0.1:2380] to cluster c1';
    const json = '{"msg":"added member","added-peer-id":"a2","added-peer-peer-urls":["https://10.141.0.2:2380"]}';
    const gone = 'membership: removed member a1 from cluster c1';
    expect(reportOf(line(plain), line(json))?.peers).toEqual(
      new Map([
        ['a1', 'https://10.141.0.1:2380'],
        ['a2', 'https://10.141.0.2:2380'],
      ]),
    );
    expect(reportOf(line(plain), line(gone, 2))?.peers).toEqual(new Map());
    const later = START.replace(':00.0', ':05.0');
    const other =
      '{"msg":"removed member","removed-remote-peer-id":"a2","removed-remote-peer-urls":["https://x:2380"]}';
    expect(reportOf(line(gone), later, line(other, 6))?.removed).toEqual(new Set(['a1', 'a2']));
  });
});

test('the node report ignores a failure once a later etcd process has exited cleanly', () => {
  const failure = "Dec 17 19:15:01.000000 node003 systemd[1]: etcd.service: Failed with result 'exit-code'.";
  const log = [START, failure, START.replace(':00.', ':02.')];
  expect(read(output(log))?.hasRecovered).toBe(false);
  expect(read(output([...log, START.replace(':00.', ':09.')]))?.hasRecovered).toBe(true);
});

test('a log underneath a mount is reported with the time of its last write', () => {
  const text = output([]).replace('there=yes', 'covered-written=17\ncovered-by=/data');
  expect(read(text)?.data.covered).toEqual({ mountPoint: '/data', writtenMs: 17_000 });
});

test('a start that systemd skipped is reported until the next one', () => {
  const reason = 'etcd.service was skipped because of an unmet condition check (ConditionPathExists=/ready).';
  const skipped = `Dec 17 19:15:05.000000 node003 systemd[1]: ${reason}`;
  expect(read(output([START, skipped]))?.unit.starterSays).toBe(reason);
  expect(read(output([skipped, START]))?.unit.starterSays).toBeUndefined();
});

test('the failed starts of a pod count although their logs are gone', () => {
  expect(read(output([START]).replace('LoadState', 'earlier-starts=2\nLoadState'))?.recentFailures).toBe(3);
  expect(read(output([START]))?.recentFailures).toBe(0);
});

test('a warning that every start logs does not explain a failure', () => {
  const last = `== last\n${line('W | simple token is not cryptographically signed')}\n\n== end`;
  expect(read(output([START]).replace('== end', last))?.lastWords).toBeUndefined();
});
