import { expect, test } from 'vitest';
import { renderStatus } from '../../src/cli/status/status-report.ts';
import type { PlatformName } from '../../src/core/cluster.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { parseAttempt } from '../../src/etcd/client/paths/follow.ts';
import { fatalErrorIn } from '../../src/etcd/client/try-settings.ts';
import { describeListenClash } from '../../src/etcd/model/restart/listen-clash.ts';
import { bcmCluster } from '../../src/platforms/bcm/cluster.ts';
import { parseSettings } from '../../src/platforms/systemd/read-settings.ts';
import { settingsPrinted } from '../support/settings-printed.ts';
import {
  after,
  clusterOn,
  type Edit,
  facts,
  idOf,
  inData,
  inReports,
  NODES,
  NOW_MS,
  onNodes,
  silenced,
  stopped,
  withoutApiServers,
} from './edits.ts';
import { added, answeredBy, differing, measuredCases, paths, report, silent, unit } from './measured-cases.ts';

function statusOn(platform: PlatformName, edits: readonly Edit[]) {
  const situation = after(...edits);
  return statusReport(situation, { cluster: { ...bcmCluster('kube-default'), platform } }, NOW_MS);
}

const statusAfter = (...edits: readonly Edit[]) => statusOn('systemd', edits);

test.each(measuredCases)('status finds $cause and says $says', ({ cause, says, edits, platform = 'systemd' }) => {
  const status = statusOn(platform, edits);
  expect(status.causes.map(({ kind }) => kind)).toEqual([cause]);
  expect(renderStatus(status)).toContain(says);
  expect(renderStatus(status)).not.toMatch(/cmsh|BCM/);
  expect(status.advice.command ?? '').not.toContain('start-member');
});

test('status reports a connection that it could not test as neither passed nor failed', () => {
  const { causes, checks } = statusAfter(paths(({ from }) => from === 'node001', { end: 'unknown' }));
  expect(causes).toEqual([]);
  expect(checks.filter(({ outcome }) => outcome !== 'passed').map(({ name }) => name)).toEqual(['links', 'clients']);
});

test('status reports no fault for a client port that is closed only between the members', () => {
  const open = { user: 'api-server', from: 'headnode', url: 'https://etcd:2379', end: 'open', message: '' } as const;
  const ofServer = ['node001', 'node002', 'node003'].map(node => ({ ...open, memberId: idOf(node) }));
  const closed = paths(({ user }) => user === 'client', { end: 'connection' });
  expect(statusAfter(closed, added(...ofServer))).toMatchObject({ causes: [], impact: { service: 'read-write' } });
});

test('a quorum that could not be confirmed is not reported as lost', () => {
  const status = statusAfter(({ cluster, ...situation }) => ({
    ...situation,
    cannotAsk: 'etcdctl fails',
    cluster: {
      ...cluster,
      linearizable: false,
      members: cluster.members.map(member => ({ ...member, health: 'unhealthy', status: undefined })),
    },
  }));
  expect(status.impact.service).toBe('unknown');
  expect(renderStatus(status)).toContain('0 learners; quorum 2; fault tolerance unknown');
});

test('status shows harmless differences and past failures as notes, and reports "all is well"', () => {
  const { advice, remarks } = statusAfter(
    report(() => ({ recentFailures: 11, lastFailureMs: NOW_MS - 1000 })),
    differing({ '--log-level': 'warn' }, {}),
  );
  expect(advice.reason).toMatch(/^all is well/);
  expect(remarks).toEqual([
    expect.stringMatching(/failed 11 times .* will be gone by/),
    'node003 has --log-level (warn), unlike node001, node002',
  ]);
});

test.each([
  ['0 0 http=200 address=10.0.0.1', 'open'],
  ['0 6 curl: (6) Could not resolve host: etcd', 'name'],
  ['0 28 curl: (28) Connection timed out http=000 address= resolved=10.0.0.1', 'connection'],
  ['0 28 curl: (28) Connection timed out http=000 address= connects resolved=10.0.0.1', 'answer'],
  ['0 35 curl: (35) SSL routines::wrong version number', 'scheme'],
  ['0 56 curl: (56) sslv3 alert bad certificate', 'client-rejected'],
  ['0 127 sh: curl: not found', 'unknown'],
  ['', 'unknown'],
])('the connection attempt %j is classified as: %s', (line, end) => {
  expect(parseAttempt(line, 'https://etcd:2380').end).toBe(end);
});

test('status advises resuming a restore that was interrupted between two clusters, unless one of them serves', () => {
  const unfinishedRun = { run: 'r1', playbook: 'restore-cluster', nodes: [] };
  const serving = ['node001', 'node002'].map(clusterOn);
  const commandWith = (undecided: typeof serving) =>
    statusAfter(situation => ({ ...situation, cluster: undefined, undecided, unfinishedRun })).advice.command;
  expect(commandWith(serving.map(one => ({ ...one, servingHosts: [] })))).toBe('quorate resume r1');
  expect(commandWith(serving)).toBeNull();
});

test('status shows an extreme setting even if all members have it', () => {
  const situation = after(inReports(NODES, () => ({ traits: new Map([['--election-timeout', '50000']]) })));
  expect(statusReport(situation, {}, NOW_MS).remarks).toEqual([expect.stringContaining('--election-timeout=50000')]);
});

test('status lists all files that differ between the members in one note', () => {
  const ownedBy = (user: string): Record<string, string> => ({
    User: user,
    '/data': user,
    '/key': user,
    [`/${user}`]: user,
  });
  expect(statusAfter(differing(ownedBy('etcd'), ownedBy('root'))).remarks).toEqual([
    'User: etcd on node003, root on node001, node002',
    '/data: etcd on node003, root on node001, node002 (2 files differ)',
  ]);
});

test("the note about a member's past failures does not change with the time of a later restart", () => {
  const notesAt = (sinceMs: number): unknown =>
    statusAfter(
      report(({ unit }) => ({ recentFailures: 5, lastFailureMs: NOW_MS - 400_000, unit: { ...unit, sinceMs } })),
    ).remarks;
  expect(notesAt(NOW_MS - 100_000)).toEqual(notesAt(NOW_MS - 300_000));
});

test('status shows how a member differs from the others if it fails to start without an error', () => {
  const status = statusAfter(
    silent,
    unit({ hasProcess: false, state: 'activating' }),
    differing({}, { hostNetwork: 'true' }),
  );
  expect(renderStatus(status)).toContain('node003 lacks hostNetwork');
});

test('a port without TLS is not said to reject a certificate', () => {
  const textWith = (urls: string): string =>
    renderStatus(
      statusAfter(
        withoutApiServers,
        paths(({ user, memberId }) => user === 'client' && memberId === idOf('node003'), { end: 'client-rejected' }),
        report(() => ({ settings: new Map([['listen-client-urls', urls]]) })),
      ),
    );
  expect(textWith('http://0.0.0.0:2379')).toContain('node003 does not speak https');
  expect(textWith('http://127.0.0.1:2379,https://10.141.0.3:2379')).toContain('refuses the TLS connection');
});

test('status advises correcting the only member that would listen on loopback before starting it', () => {
  const own = 'https://127.0.0.1:2380';
  const textIfOthersHave = (usual: string): string =>
    renderStatus(
      statusAfter(
        silent,
        unit({ hasProcess: false }),
        report(() => ({ settings: new Map([['listen-peer-urls', own]]) })),
        differing({ '--listen-peer-urls': own }, { '--listen-peer-urls': usual }),
      ),
    );
  expect(textIfOthersHave('https://0.0.0.0:2380')).toContain('do next: correct the settings');
  expect(textIfOthersHave(own)).toContain('type next: quorate run start-member');
});

test.each<Record<string, string>>([
  { 'listen-client-urls': 'http://10.0.0.1:2379,https://10.0.0.1:2379' },
  { 'listen-client-urls': 'https://10.0.0.1:2379', 'listen-metrics-urls': 'http://127.0.0.1:2379' },
  { 'listen-client-urls': 'http://127.0.0.1:0', 'listen-peer-urls': 'http://127.0.0.1:0' },
])('status accepts that etcd can listen on all of %j', settings => {
  expect(describeListenClash(flag => settings[flag])).toBeUndefined();
});

test('status advises restarting a hanging member despite a harmless difference in its settings', () => {
  const { advice } = statusAfter(silent, facts({ paths: [] }), differing({ '--log-level': 'debug' }, {}));
  expect(advice.command).toContain('start-member');
});

test('status does not advise restarting a member that another check has reached at its client URL', () => {
  const { advice } = statusAfter(silent);
  expect(advice).toMatchObject({ command: null, reason: expect.stringContaining('answers at its client URL') });
});

test.each([true, false])(
  'status advises only swapping back the addresses that were swapped (member list: %s)',
  isListed => {
    const swapped = after(
      stopped('node002', 'node003'),
      answeredBy('node003', 'node002'),
      answeredBy('node002', 'node003'),
    );
    // Without a member list, each node that runs etcd is asked for its own status.
    const nodes = swapped.nodes.map((node, i) => ({ ...node, status: swapped.cluster.members[i].status }));
    const status = statusReport(
      isListed ? swapped : { ...swapped, nodes, cluster: undefined },
      { cluster: bcmCluster('kube-default') },
      NOW_MS,
    );
    expect(status.causes.map(({ kind }) => kind)).toEqual(['wrong-machine', 'wrong-machine']);
    expect(renderStatus(status)).not.toContain('quorate run');
  },
);

test('an inventory may call a machine by the host name of another one', () => {
  const { causes } = statusAfter(
    silent,
    unit({ hasProcess: false, state: 'inactive' }),
    report(() => ({ hostName: 'node002' })),
  );
  expect(causes.map(({ kind }) => kind)).toEqual(['etcd-stopped']);
});

test.each([
  [true, 'No such file or directory', 'etcd-stopped'],
  [false, 'No such file or directory', 'etcd-crashes'],
  [true, 'Permission denied', 'etcd-crashes'],
])('with hasProgram=%s after a start has failed with "%s", status finds %s', (hasProgram, error, kind) => {
  const { causes } = statusAfter(
    silent,
    unit({ hasProcess: false, state: 'failed', lastExit: 'exit status 203', hasProgram }),
    report(({ clockMs }) => ({
      failedMs: clockMs,
      lastWords: `etcd.service: Failed at step EXEC spawning /opt/etcd: ${error}`,
    })),
  );
  expect(causes.map(one => one.kind)).toEqual([kind]);
});

test('a machine is recognized by its data if the platform has given it the settings for its new address', () => {
  const rewritten = report(() => ({ settings: new Map([['initial-advertise-peer-urls', 'https://10.141.0.3:2380']]) }));
  const { causes } = statusAfter(silent, answeredBy('node002'), rewritten);
  expect(causes.map(({ kind }) => kind)).toEqual(['wrong-machine']);
});

test('without a member list, status detects a machine at the wrong address from the stored databases', () => {
  const rewritten = report(() => ({ settings: new Map([['initial-advertise-peer-urls', 'https://10.141.0.3:2380']]) }));
  const unlisted = ({ cluster, nodes, ...rest }) => ({
    ...rest,
    nodes: nodes.map(node => (node.name === 'node002' ? { ...node, report: undefined } : node)).toReversed(),
    storedCluster: cluster,
  });
  const { causes } = statusAfter(silent, answeredBy('node002'), rewritten, unlisted);
  expect(causes.map(({ kind }) => kind)).toContain('wrong-machine');
});

test.each([
  [50, 60_000, 'started-empty'],
  [9, 60_000, 'etcd-hangs'],
  [50, 0, 'etcd-hangs'],
])(
  'in a young cluster at revision 9, a silent member at revision %i, written %i ms ago, gets the finding %s',
  (revision, ageMs, kind) => {
    const situation = after(
      silenced('node003'),
      inData(NODES, { isFounder: true, createdMs: NOW_MS - 120_000 }),
      inData(['node003'], { createdMs: NOW_MS - 150_000, writtenMs: NOW_MS - ageMs }),
      onNodes(['node003'], ({ database }) => ({ database: { ...database, revision } })),
    );
    expect(statusReport(situation, {}, NOW_MS).causes[0].kind).toBe(kind);
  },
);

test('status advises starting a member that SIGHUP has ended, and says why systemd did not restart it', () => {
  const onFailure = { Restart: 'on-failure' };
  const ended = unit({ hasProcess: false, state: 'inactive', lastExit: 'signal 1' });
  const status = statusAfter(silent, ended, differing({ ...onFailure, TasksMax: '900' }, onFailure));
  expect(status.advice.command).toBe('quorate run start-member -e node=node003');
  expect(status.causes).toMatchObject([{ kind: 'etcd-stopped', evidence: [expect.stringMatching(/SIGHUP.*=always/)] }]);
});

test('status shows a note for a flag that etcd ignores because it has a configuration file', () => {
  const flags = ['--config-file=/etc/etcd.yml', '--name=etcd3', '--quota-backend-bytes=8000000000'];
  const host = parseSettings(`== config-file /etc/etcd.yml\n|name: etcd3\n${settingsPrinted({ flags })}`);
  expect(statusAfter(report(() => ({ host }))).remarks).toContain(
    'etcd on node003 ignores --quota-backend-bytes, because it takes all its settings from /etc/etcd.yml',
  );
});

test('a database near the data directory is shown when data are missing, and only then', () => {
  const nearby = report(() => ({ nearbyDatabases: new Map([['/var/lib/etcd/new/member/snap/db', NOW_MS]]) }));
  const emptied = report(({ data }) => ({ data: { ...data, owner: undefined } }));
  expect(statusAfter(nearby).remarks).toEqual([]);
  expect(statusAfter(nearby, silent, unit({ hasProcess: false }), emptied).remarks).toEqual([
    expect.stringMatching(/^node003 has another database.*\/var\/lib\/etcd\/new\/member\/snap\/db/),
  ]);
});

test.each(['voter', 'learner'])('status first advises correcting a new %s whose --initial-cluster is wrong', role => {
  const flagsWith = (second: string, name: string) => [
    `--name=${name}`,
    `--initial-cluster=a=https://10.141.0.1:2380,${second}=https://10.141.0.2:2380,c=https://10.141.0.3:2380`,
  ];
  const joinsWith = (
    second: string,
    name = 'c',
    lastFailure = 'error validating peerURLs {…}: member count is unequal',
  ) =>
    statusAfter(
      ({ cluster, ...situation }) => ({
        ...situation,
        unfinishedRun: { run: 'r1', playbook: 'add-member', nodes: ['node003'] },
        cluster: {
          ...cluster,
          members: cluster.members.map(one => (one.node === 'node003' ? { ...one, name: '', role } : one)),
        },
      }),
      silent,
      unit({ hasProcess: false, state: 'failed' }),
      report(({ data }) => ({
        data: { ...data, owner: undefined },
        lastFailure,
        host: parseSettings(settingsPrinted({ flags: flagsWith(second, name), state: 'failed' })),
      })),
    );
  const { causes, advice } = joinsWith('c');
  expect(causes[0].kind).toBe('option-wrong');
  expect(advice.command).toBeNull();
  expect(advice.reason).toContain(
    'node001=https://10.141.0.1:2380,node002=https://10.141.0.2:2380,c=https://10.141.0.3:2380',
  );
  expect(joinsWith('b').causes.map(({ kind }) => kind)).not.toContain('option-wrong');
  expect(joinsWith('b', 'd', 'could not find local name "d" in the initial cluster').advice.reason).toContain(
    ',d=https://10.141.0.3:2380',
  );
  expect(joinsWith('c', 'c', 'cannot fetch cluster info from peer urls').causes[0].kind).toBe('option-wrong');
});

test('status shows a note if TLS is used without client certificates', () => {
  const notesWith = (traits: Record<string, string>) => statusAfter(differing(traits, traits)).remarks;
  expect(notesWith({ '--cert-file': '/a.pem' })).toEqual([
    'etcd on node001, node002, node003 asks clients for no certificate, so anybody who reaches it can read and write, unless authentication is on',
  ]);
  expect(notesWith({ '--cert-file': '/a.pem', '--trusted-ca-file': '/ca.pem' })).toEqual([]);
});

test("if only one member's quota is too small, status advises correcting it before any defragmentation", () => {
  const quota = new Map([['quota-backend-bytes', '1000']]);
  const small = report(() => ({ settings: quota, traits: new Map([['--quota-backend-bytes', '1000']]) }));
  const { causes, advice } = statusAfter(small);
  expect(causes.map(({ kind }) => kind)).toContain('quota-exceeded');
  expect(advice.command).toBeNull();
  expect(advice.reason).toContain('rolling-restart -e nodes=node003');
});

test.each([
  ['bcm', ['data-not-durable']],
  ['systemd', ['data-not-durable']],
  ['local', []],
])('on %s, a data directory on tmpfs gets the findings %j', (platform, kinds) => {
  const inMemory = report(({ disk }) => ({ disk: { ...disk, type: 'tmpfs' } }));
  expect(statusOn(platform, [inMemory]).causes.map(({ kind }) => kind)).toEqual(kinds);
});

test('status shows the dependency if systemd has stopped a member together with another unit', () => {
  const ties = { Requires: 'docker.service' };
  const status = statusAfter(silent, unit({ hasProcess: false, state: 'inactive' }), differing(ties, ties));
  expect(status.causes[0].evidence).toEqual([expect.stringContaining('because of Requires=docker.service')]);
});

test('status quotes the last error of a trial start of etcd', () => {
  const log =
    '{"level":"info","error":"could not find default route"}\n{"level":"fatal","error":"unexpected cipher"}\n';
  expect(fatalErrorIn(log)).toBe('unexpected cipher');
});

test('the panic of a trial start is quoted with its cause', () => {
  const log =
    '{"level":"panic","msg":"failed to open database","error":"mlock error"}\npanic: failed to open database\n';
  expect(fatalErrorIn(log)).toBe('failed to open database: mlock error');
});
