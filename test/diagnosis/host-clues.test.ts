// How status interprets its extra clues from a host: changed files, and other programs beside etcd.
import { expect, test } from 'vitest';
import { healthyStateOf } from '../../src/diagnosis/checks/clues/changes.ts';
import { parseHostClues } from '../../src/diagnosis/evidence/host-clues.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { after, NOW_MS } from './edits.ts';
import { crashedWith, differing, report, silent } from './measured-cases.ts';

const healthy = differing({}, {})(after());
const section = (heading, lines = []) => [`== ${heading}`, ...lines.map(line => `|${line}`), ''].join('\n');

/** Returns the status after a crash on node003. `printedOn` gives the output of a host's follow-up probe. */
function statusWith(printedOn, ...edits) {
  const now = [silent, crashedWith('it broke'), ...edits].reduce((situation, edit) => edit(situation), healthy);
  const closerLooks = new Map(now.nodes.map(({ name }) => [name, parseHostClues(printedOn(name), NOW_MS)]));
  return statusReport({ ...now, closerLooks, lastHealthy: healthyStateOf(healthy, NOW_MS - 60_000) }, {}, NOW_MS);
}

/** Returns the status after a file was written on node003. The follow-up probe lists it if it mentions etcd. */
function afterWriting(path, mentionsEtcd) {
  const printed = section('files ', mentionsEtcd ? [path] : []);
  return statusWith(
    host => (host === 'node003' ? printed : ''),
    report(() => ({ newestFiles: new Map([[path, NOW_MS]]) })),
  );
}

test.each([
  ['/etc/containerd/config.toml', false],
  ['/etc/cron.d/tidy', true],
])('the new file %s is named as the likely cause of a crash', (path, mentionsEtcd) => {
  expect(afterWriting(path, mentionsEtcd).causes[0].hint).toContain(`Possible cause: ${path} on node003 was written`);
});

test('status shows a changed file that is unrelated to etcd only as a note', () => {
  const { causes, relevantRemarks } = afterWriting('/etc/motd', false);
  expect(causes[0].hint).not.toContain('/etc/motd');
  expect(relevantRemarks).toEqual([expect.stringMatching(/^changed on node003 .*\/etc\/motd$/)]);
});

const logged = (program, text) => `Dec 17 02:59:30.000000 host ${program}: ${text}`;

test('status shows a single note for a unit that has failed on all nodes', () => {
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

test('status quotes the log of a program that has killed etcd', () => {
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
])('the line "%s" of another program is never shown', line => {
  const failure = [logged('job[7]', line), logged('systemd[1]', 'job.service: Failed with result')];
  const reports = [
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
  const look = parseHostClues(section('failed etcd.service', lines), NOW_MS);
  const closerLooks = new Map(['node003', 'node004'].map(host => [host, look]));
  expect(statusReport({ ...silent(healthy), closerLooks }, {}, NOW_MS).remarks).toEqual([
    'on node004, etcd.service has failed: member count is unequal',
  ]);
});

test('a program that cannot be compared is named as the likely cause if the error mentions it', () => {
  const written = report(() => ({ newestFiles: new Map([['/usr/local/bin/runc', NOW_MS]]) }));
  const { causes } = statusWith(() => '', written, crashedWith('fork/exec /usr/local/bin/runc: permission denied'));
  expect(causes[0].hint).toMatch(/^Possible cause: .*runc on node003 was written/);
});
