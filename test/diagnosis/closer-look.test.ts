// What status makes of its second look: the changed files, and the programs beside etcd.
import { expect, test } from 'vitest';
import { healthyStateOf } from '../../src/diagnosis/checks/clues/changes.ts';
import { parseCloserLook } from '../../src/diagnosis/evidence/closer-look.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { crashedWith, differing, inspected, report, silent } from './measured-cases.ts';
import { healthySite, NOW_MS, situationOf } from './world.ts';

const healthy = differing({}, {})(situationOf(healthySite(3)));
const section = (heading, lines = []) => [`== ${heading}`, ...lines.map(line => `|${line}`), ''].join('\n');

/** Returns the status after a crash on node003. `printedOn` gives the output of the second look at a host. */
function statusWith(printedOn, ...edits) {
  const now = [silent, crashedWith('it broke'), ...edits].reduce((situation, edit) => edit(situation), healthy);
  const closerLooks = new Map(now.nodes.map(({ name }) => [name, parseCloserLook(printedOn(name), NOW_MS)]));
  return statusReport({ ...now, closerLooks, lastHealthy: healthyStateOf(healthy, NOW_MS - 60_000) }, {}, NOW_MS);
}

function afterWriting(path, own, usual, ...edits) {
  const linesOn = host => (host === 'node003' ? own : usual?.map(line => line.replace('HOST', host)));
  return statusWith(
    host => section(`${linesOn(host) ? 'file' : 'absent'} ${path}`, linesOn(host)),
    report(() => ({ newestFiles: new Map([[path, NOW_MS]]) })),
    ...edits,
  );
}

const TOML = '/etc/containerd/config.toml';

test.each([
  ['a changed line', ['a', 'b = 2'], ['a', 'b = 1'], 'it differs from that'],
  ['a blank at the end', ['a \\ '], ['a \\'], 'it differs from that'],
  ['a carriage return', ['a', 'b\r'], ['a'], 'it differs from that'],
  ['no contents', [], ['a'], 'it is empty, unlike'],
])('%s in a file of the runtime is the guess for a crash', (_, own, usual, difference) => {
  expect(afterWriting(TOML, own, usual).causes[0].hint).toContain(
    `which undoing it would confirm: ${TOML} on node003 was written (${difference} on node001, node002)`,
  );
});

test.each([
  ['that now equals the others', TOML, ['b', '# repaired', 'a = node003'], ['a = HOST', 'b']],
  ['that has nothing to do with etcd', '/etc/motd', ['a'], ['b']],
])('a file %s is not to be undone', (_, path, own, usual) => {
  expect(afterWriting(path, own, usual).causes[0].hint).toMatch(
    /^Its log has more.*Nothing shows that this is related/,
  );
});

test('a new file with a line about etcd is the guess', () => {
  const { causes } = afterWriting('/etc/cron.d/tidy', ['A=1', 'B=2', '* * * * * root pkill etcd'], undefined);
  expect(causes[0].hint).toContain('/etc/cron.d/tidy on node003 was written (new, and only on node003)');
});

test('a line is not shown a second time as that of a changed setting', () => {
  const changed = differing({ '--max-wals': '9' }, {});
  const { remarks } = afterWriting('/etc/etcd.env', ['A=1', 'ETCD_MAX_WALS=9'], ['A=1'], changed);
  expect(remarks[0]).toMatch(/--max-wals is 9, and was not set; \/etc\/etcd.env$/);
});

const logged = (program, text) => `Dec 17 02:59:30.000000 host ${program}: ${text}`;

test('a unit that has failed on all nodes is one note', () => {
  const run = error => [
    logged('restore[7]', error),
    logged('restore[7]', 'giving up after an error'),
    logged('systemd[1]', "restore.service: Failed with result 'exit-code'."),
  ];
  const lines = [...run('an old error'), ...run('Error: snapshot missing hash'), logged('restore[9]', 'trying again')];
  const printed = section('failed restore.service', lines) + section('mentions ', [lines[3]]);
  expect(statusWith(() => printed).remarks).toEqual([
    'on node001, node002, node003, restore.service has failed; its journal says why',
  ]);
});

test('a program that has killed etcd is quoted', () => {
  const killer = logged('earlyoom[5]', 'sending SIGKILL to process 7 "etcd"');
  expect(statusWith(host => (host === 'node001' ? section('mentions ', [killer]) : '')).remarks).toEqual([
    'on node001, earlyoom has logged: sending SIGKILL to process 7 "etcd"',
  ]);
});

test.each([
  'sshpass -p hunter2 scp /backup/etcd.db store:',
  'mysql -uetcd -phunter2',
  'ETCD_ROOT_PW=hunter2',
  'etcdctl --user root:hunter2 member remove 1f',
  'echo hunter2 | etcdctl user add app',
])('the line "%s" of another file or program is never shown', line => {
  const failure = [logged('job[7]', line), logged('systemd[1]', 'job.service: Failed with result')];
  const reports = [
    [afterWriting('/usr/local/bin/job', [line], undefined), '/usr/local/bin/job'],
    [afterWriting('/etc/etcd/job', ['a'], [line]), '/etc/etcd/job'],
    [statusWith(() => section('mentions ', [logged('CRON[5]', line)])), 'CRON'],
    [statusWith(() => section('failed job.service', failure)), 'job.service'],
  ];
  for (const [status, name] of reports) {
    expect(JSON.stringify(status)).toContain(name);
    expect(JSON.stringify(status)).not.toContain('hunter2');
  }
});

test('a failed etcd is quoted only from a host that has no member', () => {
  const lines = [
    logged('etcd[7]', 'member count is unequal'),
    logged('systemd[1]', 'etcd.service: Failed with result'),
  ];
  const look = parseCloserLook(section('failed etcd.service', lines), NOW_MS);
  const closerLooks = new Map(['node003', 'node004'].map(host => [host, look]));
  expect(statusReport({ ...silent(healthy), closerLooks }, {}, NOW_MS).remarks).toEqual([
    'on node004, etcd.service has failed: member count is unequal',
  ]);
});

test('a program that cannot be compared is the guess if the error names it', () => {
  const written = report(() => ({ newestFiles: new Map([['/usr/local/bin/runc', NOW_MS]]) }));
  const { causes } = statusWith(() => '', written, crashedWith('fork/exec /usr/local/bin/runc: permission denied'));
  expect(causes[0].hint).toMatch(/^A guess .*runc on node003 was written/);
});

test('a new rule about the path that etcd may not use is to be undone too', () => {
  const rule = ['Z /var/lib/etcd 0700 daemon'];
  const { causes } = afterWriting('/etc/tmpfiles.d/a.conf', rule, undefined, inspected('denied-w=/var/lib/etcd'));
  expect(causes[0].hint).toMatch(/will again unless you undo it: \/etc\/tmpfiles.d\/a.conf/);
});

test('a line that has gained a known flag is not said to be missing', () => {
  const changed = differing({ '--max-wals': '9' }, {});
  const { remarks } = afterWriting('/etc/unit', [' --a=1 --max-wals=9'], [' --a=1'], changed);
  expect(remarks[0]).toMatch(/; \/etc\/unit$/);
});
