// Tests members with unusual resource use, and causes outside etcd's own files and process.
import { expect, test } from 'vitest';
import { renderStatus } from '../../src/cli/status/status-report.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { after, idOf, NOW_MS } from './edits.ts';
import { apiServers, crashedWith, holdingPages, paths, report, silent, unit, withDatabases } from './measured-cases.ts';

const statusAfter = (...edits) => statusReport(after(...edits), {}, NOW_MS);

const withMetrics = change => situation => ({
  ...situation,
  metrics: new Map([...situation.metrics].map(([id, old]) => [id, { ...old, ...change(id === idOf('node003')) }])),
});
const using = (own, usual) => withMetrics(isOwn => ({ usage: isOwn ? own : usual }));
const USUAL = { memoryBytes: 38e6, openFiles: 30 };

test('status shows a note for a member that uses far more resources than the others', () => {
  expect(statusAfter(using({ memoryBytes: 345e6, openFiles: 8028 }, USUAL)).remarks).toEqual([
    expect.stringMatching(/^etcd on node003 has 345 MB of memory \(.* 38 MB\) and 8028 open files .*ssh node003/),
  ]);
});

test.each([
  ['little', { memoryBytes: 200e6, openFiles: 900 }, USUAL],
  ['as much as the others', { memoryBytes: 9e9, openFiles: 9000 }, { memoryBytes: 4e9, openFiles: 4000 }],
])('a member that uses %s gets no note', (_, own, usual) => {
  expect(statusAfter(using(own, usual)).remarks).toEqual([]);
});

test('the quota is not raised for pages that a reader holds on one member', () => {
  const alarm = situation => ({
    ...situation,
    isCompacted: true,
    cluster: { ...situation.cluster, alarms: [{ memberId: idOf('node003'), kind: 'NOSPACE' }] },
  });
  const { plan } = statusAfter(holdingPages(2.2e9), alarm);
  expect(plan).toMatchObject([{ action: 'end the transfer of a snapshot from node003' }]);
  expect(statusAfter(holdingPages(2.2e9, 0), alarm).advice.command).toBe('quorate run defragment');
});

test('a large database that is mostly empty gets a note', () => {
  const emptied = withDatabases({ dbSizeBytes: 900e6, dbInUseBytes: 1e6 });
  expect(statusAfter(emptied).remarks).toEqual([expect.stringContaining('quorate run defragment')]);
});

test('status reports a leader that serves its peers but no client as overloaded, and advises no restart', () => {
  const leads = situation => ({
    ...situation,
    hangingApiServers: ['headnode'],
    cluster: { ...situation.cluster, leaderId: idOf('node003') },
  });
  const old = report(({ unit, clockMs }) => ({ unit: { ...unit, sinceMs: clockMs - 600_000 } }));
  const { causes, plan } = statusAfter(silent, old, leads);
  expect(causes).toMatchObject([{ kind: 'etcd-stalled', text: expect.stringContaining('leads the cluster') }]);
  expect(plan.map(({ command }) => command)).toEqual([undefined]);
});

test('status notes an unreachable second peer URL, and advises update-peer-url if a connection is lost', () => {
  const url = 'https://10.141.0.103:2380';
  const dead = paths(path => path.user === 'peer' && path.memberId === idOf('node003'), { deadUrls: [url] });
  expect(statusAfter(dead).remarks).toEqual([expect.stringContaining(url)]);
  const lost = withMetrics(isOwn => (isOwn ? { links: new Map([[idOf('node002'), false]]) } : {}));
  expect(renderStatus(statusAfter(dead, lost))).toContain('quorate run update-peer-url -e node=node003');
});

test('status reports a full file system that the kubelet needs, even before a start has failed', () => {
  const full = report(() => ({
    fullDisks: [{ mountPoint: '/var/log/pods', sizeBytes: 4e6, freeBytes: 4e6, freeInodes: 0 }],
  }));
  const { causes, advice } = statusAfter(silent, unit({ hasProcess: false, state: 'activating' }), full);
  expect(causes).toMatchObject([
    { kind: 'disk-full', evidence: [expect.stringContaining('/var/log/pods has no free')] },
  ]);
  expect(advice.command).toBeNull();
});

test('status shows the process that holds a port which an error mentions', () => {
  const held = report(() => ({ portUsers: new Map([['10.141.0.3:10250', 'users:(("python3",pid=491,fd=3))']]) }));
  const status = statusAfter(silent, crashedWith('listen tcp 0.0.0.0:10250: bind: address already in use'), held);
  expect(renderStatus(status)).toContain('on node003, python3 (process 491) holds the port 10250');
});

test('status gives an API server that has just started time to become ready', () => {
  const young = situation => ({
    ...apiServers({ isRunning: true, ageMs: 20_000 })(situation),
    hangingApiServers: ['node003'],
  });
  expect(statusAfter(young).causes).toMatchObject([{ kind: 'api-server-starting' }]);
});

test.each([
  [600_000, 'ssh node003 kill 77'],
  [5000, null],
])('an API server that cannot decrypt and is %d ms old gets the command %s', (ageMs, command) => {
  const options = new Map([['encryption-provider-config', '/etc/enc.yaml']]);
  const lastError = 'failed to list *core.Secret: unable to transform key';
  const repaired = report(({ clockMs }) => ({ newestFiles: new Map([['/etc/enc.yaml', clockMs - 9000]]) }));
  const server = apiServers({ isRunning: true, podPid: 77, options, lastError, ageMs });
  expect(statusAfter(server, repaired).advice.command).toBe(command);
});

test('a node that cannot be examined is shown with the reason', () => {
  const loginProblem = { why: 'jobs cannot be recorded in /run there', fix: '' };
  const locked = situation => ({
    ...situation,
    nodes: situation.nodes.map(one => (one.name === 'node003' ? { ...one, report: undefined, loginProblem } : one)),
  });
  expect(renderStatus(statusAfter(locked))).toContain(`node003 could not be examined: ${loginProblem.why}`);
});

test('slow peers on all members are one finding, about the member that is slowest', () => {
  const latencies = slow => ({ fsync: {}, commit: {}, peer: { count: 40, slow } });
  const slowPeers = withMetrics(isOwn => ({ quietMs: 0, latencies: latencies(isOwn ? 16 : 8) }));
  expect(statusAfter(slowPeers).causes).toMatchObject([
    { kind: 'peers-slow', text: 'the other members answer node003 slowly', evidence: { length: 3 } },
  ]);
});

test('a member that serves while no measurement on its node ends in time gets a warning', () => {
  const unmeasured = paths(({ from }) => from === 'node003', { end: 'unknown', message: 'no result' });
  const withoutMetrics = situation => ({
    ...situation,
    metrics: new Map([...situation.metrics].filter(([id]) => id !== idOf('node003'))),
  });
  expect(statusAfter(unmeasured, withoutMetrics).causes).toMatchObject([
    { text: expect.stringContaining('node003 serves, but') },
  ]);
  expect(statusAfter(withoutMetrics).causes).toEqual([]);
});

test('status advises restarting API servers one at a time after their keys have changed', () => {
  const options = new Map([['encryption-provider-config', '/etc/enc.yaml']]);
  const server = {
    isRunning: true,
    options,
    lastError: 'failed to list *core.Secret: unable to transform',
    ageMs: 6e5,
  };
  const repaired = situation => ({
    ...situation,
    nodes: situation.nodes.map(one => ({
      ...one,
      report: { ...one.report, newestFiles: new Map([['/etc/enc.yaml', one.report.clockMs]]) },
    })),
  });
  const { advice } = statusAfter(apiServers({ ...server, host: 'node001' }, server), repaired);
  expect(advice.command).toBe('ssh node001 systemctl restart kube-apiserver.service');
});
