// Faults that affect clients although all members serve.
import { expect, test } from 'vitest';
import { renderStatus } from '../../src/cli/status/status-report.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { readLog } from '../../src/facts/host/log/node-log.ts';
import { after, DISARM, databasesOf, idOf, NOW_MS, withoutApiServers } from './edits.ts';
import { differing, report, withHistory } from './measured-cases.ts';

const statusAfter = (...edits) => statusReport(after(...edits), {}, NOW_MS);
const onAll = traits => differing(traits, traits);
const alarms =
  (...list) =>
  situation => ({ ...situation, cluster: { ...situation.cluster, alarms: list } });

test('for the alarm of a removed member, status advises only clearing it', () => {
  const { advice } = statusAfter(alarms({ memberId: 'dead', kind: 'NOSPACE' }));
  expect(advice).toMatchObject({ command: DISARM, reason: expect.stringContaining('only the alarm is left') });
});

test('the alarm of a removed member is not cleared while there is also a CORRUPT alarm', () => {
  const both = alarms({ memberId: 'dead', kind: 'NOSPACE' }, { memberId: idOf('node001'), kind: 'CORRUPT' });
  expect(statusAfter(both, situation => ({ ...situation, hashes: undefined })).advice.command).not.toBe(DISARM);
});

test.each([
  ['/health', true],
  ['/health?exclude=NOSPACE&serializable=true', false],
  ['/livez', false],
])('a liveness probe of %s kills members during an alarm: %s', (path, kills) => {
  const alarm = alarms({ memberId: idOf('node001'), kind: 'NOSPACE' });
  const text = renderStatus(statusAfter(alarm, databasesOf(2 ** 31), onAll({ 'livenessProbe.httpGet.path': path })));
  expect(text.includes('the kubelet keeps killing etcd on node001, node002, node003')).toBe(kills);
});

test('status shows a note for a setting that shuts out some clients, even if all members have it', () => {
  expect(statusAfter(onAll({ '--enable-grpc-gateway': 'false' }))).toMatchObject({
    causes: [],
    remarks: [expect.stringMatching(/--enable-grpc-gateway=false.*404/)],
  });
  expect(statusAfter(onAll({ '--enable-grpc-gateway': 'true' })).remarks).toEqual([]);
});

test('members that do not sync their writes get a warning', () => {
  expect(statusAfter(onAll({ '--unsafe-no-fsync': 'true' })).causes).toMatchObject([
    { kind: 'data-not-durable', text: expect.stringContaining('node001, node002, node003') },
  ]);
});

const rejections = (...secondsAgo) => {
  const lines = secondsAgo.map(ago => {
    const time = new Date(NOW_MS - ago * 1000).toISOString();
    return `${time} stderr F {"msg":"rejected connection","remote-addr":"10.141.0.9:${4000 + ago}","error":"bad certificate"}`;
  });
  const { repeated } = readLog(new Map([['complaints', lines.join('\n')]]), NOW_MS, 0);
  return report(() => ({ repeated }));
};

test('an error that a serving member keeps logging is a warning, then a note once it is overdue, and then gone', () => {
  const line = 'rejected connection: bad certificate (remote-addr=10.141.0.9)';
  expect(statusAfter(rejections(20, 10, 1)).causes).toMatchObject([
    {
      kind: 'errors-logged',
      text: `etcd on node003 keeps logging: ${line}`,
      hint: expect.stringContaining('refuses the client'),
    },
  ]);
  expect(statusAfter(rejections(8, 7, 6))).toMatchObject({
    causes: [],
    remarks: [`etcd on node003 has just logged, several times: ${line}`],
  });
  for (const past of [rejections(1), rejections(50, 40, 30)])
    expect(statusAfter(past)).toMatchObject({ causes: [], remarks: [] });
});

test.each([
  ['rejected connection: remote error: tls: bad certificate', 'The client at that address rejects'],
  ['rejected connection: tls: first record does not look like a TLS handshake', 'a URL with https'],
  ['rejected connection: tls: no cipher suite supported by both client and server', 'in common'],
  ['rejected connection: tls: client offered only unsupported versions: [300]', 'nothing to do'],
  ['starting defragment', 'Stop that job or timer'],
  ['failed to purge file: operation not permitted', 'Remove the cause that this line names'],
])('the recurring error "%s" gets the advice: %s', (text, advice) => {
  expect(renderStatus(statusAfter(report(() => ({ repeated: [{ text, isLasting: true }] }))))).toContain(advice);
});

const besideWorkingServer = lastError => situation => ({
  ...situation,
  apiServers: [
    { host: 'node001', isRunning: true, prefix: '/registry' },
    { host: 'node003', isRunning: false, prefix: '/registry', lastError },
  ],
});

test('an API server that has exited for lack of etcd is a note while another one works', () => {
  expect(statusAfter(besideWorkingServer('Error: context deadline exceeded')).remarks).toEqual([
    'the API server on node003 does not run, and the kubelet tries to start it within five minutes; it last logged: Error: context deadline exceeded',
  ]);
});

test('an API server that the kubelet refuses is an error, although another one works', () => {
  const refusal = 'the kubelet refuses its pod: "Pod admission denied" reason="UnexpectedAdmissionError"';
  expect(statusAfter(besideWorkingServer(refusal))).toMatchObject({
    causes: [{ kind: 'api-server-fails', text: expect.stringContaining(refusal) }],
    advice: { command: null },
  });
});

test('status does not advise restarting an API server that exits with an error of its own', () => {
  expect(statusAfter(besideWorkingServer('Error: unknown flag: --foo'))).toMatchObject({
    causes: [{ kind: 'api-server-fails', evidence: [expect.stringContaining('unknown flag: --foo')] }],
    advice: { command: null },
  });
});

test('a full database is shown with the command that finds what fills it', () => {
  const [{ evidence }] = statusAfter(
    alarms({ memberId: idOf('node001'), kind: 'NOSPACE' }),
    databasesOf(2 ** 31),
  ).causes;
  expect(evidence).toEqual(['to see what fills it: quorate inspect']);
});

test.each([
  ['a client compacts it', { keys: 1, wasCompacted: true }, {}],
  ['it holds live keys', { keys: 4000, wasCompacted: false }, {}],
  ['etcd will compact it', { keys: 1, wasCompacted: false }, { '--auto-compaction-retention': '1h' }],
])('status does not report a large database if %s', (_, history, traits) => {
  expect(statusAfter(withoutApiServers, withHistory(history), onAll(traits)).causes).toEqual([]);
});

test('an API server that uses only a learner is pointed to the voters, and two members may share a node', () => {
  const url = 'https://10.141.0.3:2479';
  const { causes } = statusAfter(
    report(() => ({ settings: new Map([['name', 'node003']]) })),
    ({ cluster, paths, ...situation }) => ({
      ...situation,
      cluster: {
        ...cluster,
        members: [
          ...cluster.members,
          { ...cluster.members[2], id: 'b', name: 'l', role: 'learner', clientUrls: [url] },
        ],
      },
      paths: [...paths, { user: 'api-server', from: 'node001', url, end: 'open', message: '' }],
      apiServers: [{ host: 'node001', isRunning: true, prefix: '/registry' }],
      hangingApiServers: ['node001'],
    }),
  );
  expect(causes[0]).toMatchObject({ kind: 'api-server-fails', hint: expect.stringContaining('--etcd-servers') });
  expect(causes.map(({ kind }) => kind)).not.toContain('name-shared');
});

test('status ignores the errors that a member logged during its start once it is ready', () => {
  const line = (ago, text) => `${new Date(NOW_MS - ago * 1000).toISOString()} stderr F ${text}`;
  const sections = new Map([
    ['log', line(20, 'ready to serve client requests')],
    ['complaints', `${line(21, 'failed to find remote peer')}\n${line(5, 'failed to purge')}`],
  ]);
  expect(readLog(sections, NOW_MS, 0).complaints).toEqual(['failed to purge']);
});

test.each([
  [[95, 65, 35, 5], 30_000],
  [[65, 35, 5], undefined],
  [[200, 65, 35, 5], undefined],
  [[150, 120, 90, 60], undefined],
])('after stops %j seconds ago, the period of the restarts is %s', (secondsAgo, periodMs) => {
  const lines = secondsAgo.map(ago => `${new Date(NOW_MS - ago * 1000).toISOString()} kubelet F Stopping etcd`);
  expect(readLog(new Map([['log', lines.join('\n')]]), NOW_MS, 0).restartPeriodMs).toBe(periodMs);
});
