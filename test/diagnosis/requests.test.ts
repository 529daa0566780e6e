// How the members answer their own clients, according to two readings of their metrics.
import { expect, test } from 'vitest';
import { sparesAmong } from '../../src/diagnosis/evidence/node-states.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { readLog } from '../../src/facts/host/log/node-log.ts';
import { after, NOW_MS } from './edits.ts';
import { report } from './measured-cases.ts';
import { watched } from './watched.ts';

const statusWith = (...readings) => statusReport(watched(...readings)(after()), {}, NOW_MS);

test.each([
  ['Put InvalidArgument', '--max-request-bytes'],
  ['Authenticate InvalidArgument', 'wrong password. Correct its login'],
  ['Range PermissionDenied', 'none of its roles'],
  ['Range OutOfRange', 'compacted'],
  ['Txn DataLoss', 'The log of the client has the full error'],
])('requests that keep ending with "%s" are explained by: %s', (answer, reason) => {
  expect(statusWith({ [answer]: 5 }, { [answer]: 7 }).causes).toMatchObject([
    { kind: 'requests-fail', text: expect.stringContaining('2 of 2'), hint: expect.stringContaining(reason) },
  ]);
});

test.each([
  ['failures that are over', { 'Put InvalidArgument': 50 }, { 'Put InvalidArgument': 50 }],
  ['single failures', { 'Compact OutOfRange': 80 }, { 'Compact OutOfRange': 81 }],
  ['rare failures', { 'Range OutOfRange': 50 }, { 'Range OutOfRange': 52, 'Range OK': '1.2e+03' }],
  ['clients that leave', {}, { 'Watch Unavailable': 40, 'Range Canceled': 40 }],
  ['requests of tools', {}, { 'MemberList Unavailable': 40 }],
  ['rare slow requests', {}, { etcd_server_slow_apply_total: 4, 'Range OK': 900 }],
  ['a few slow requests on an idle member', {}, { etcd_server_slow_apply_total: 3, 'Range OK': 19 }],
  [
    'many watchers that stay the same',
    { etcd_debugging_mvcc_watcher_total: 9e4 },
    { etcd_debugging_mvcc_watcher_total: 9e4 },
  ],
  ['many leases without new ones', {}, { etcd_debugging_lease_granted_total: 9e4 }],
  ['watchers that are catching up', {}, { etcd_debugging_mvcc_slow_watcher_total: 12 }],
])('status does not warn of %s', (_, first, second) => {
  expect(statusWith(first, second).causes).toEqual([]);
});

test('a slow member is shown with its clients and the busy processes', () => {
  const second = {
    etcd_server_slow_apply_total: 9,
    'Range OK': 30,
    etcd_network_client_grpc_sent_bytes_total: '6e+08',
  };
  const load =
    'processor 95 71 xz (a)\nprocessor 4 9 etcd\ndisk 80000000 72 dd\nclient 5000000 400 127.0.0.1 kube-apiserver\napi-client 7000 1 10.141.0.2 ';
  expect(statusWith({}, second, load).causes).toMatchObject([
    {
      kind: 'requests-slow',
      evidence: [
        'node003 answered 30 requests (mostly Range) in 3s, received 0 B and sent 600 MB',
        'the busiest clients of etcd on node003: kube-apiserver on the same host (5.0 MB, 400 connections)',
        'the busiest clients of the API server on node003: node002 (7.0 kB, 1 connection)',
        'on node003, xz (a) (process 71) uses 95 % of a core',
        'on node003, dd (process 72) writes 80 MB a second',
      ],
    },
  ]);
});

test.each([
  [{ etcd_debugging_mvcc_watcher_total: 60_000 }, 'has 60000 watchers'],
  [
    { etcd_debugging_lease_granted_total: 31_000, etcd_debugging_lease_revoked_total: 1000, 'LeaseGrant OK': 600 },
    'at least 30000 leases',
  ],
])('status reports a client that leaks resources: %j', (second, text) => {
  expect(statusWith({}, second).causes).toMatchObject([{ kind: 'requests-slow', text: expect.stringContaining(text) }]);
});

test('the slow request that is logged most often is quoted with its client', () => {
  const line = key =>
    `${new Date(NOW_MS).toISOString()} stderr F {"level":"warn","msg":"request stats","start time":"1","remote":"10.9.9.9:41","request content":"key:\\"${key}\\""}`;
  const { slowRequest } = readLog(new Map([['slow', ['/pods', '/pods', '/nodes'].map(line).join('\n')]]), NOW_MS, 0);
  expect(slowRequest).toBe('request stats (remote=10.9.9.9:41, request content=key:"/pods")');
});

test.each([
  [
    '{"level":"warn","msg":"apply request took too long","took":"10.2019s","prefix":"","request":"header:<ID:7 > lease_revoke:<id:1a>"}',
    'needed 10s to apply one request, for which all later ones waited: lease_revoke:<id:1a>',
  ],
  [
    'W | etcdserver: request "header:<ID:7 > compaction:<revision:9 > " with result "size:6" took too long (1m3.5s) to execute',
    'needed 1m 4s to apply one request, for which all later ones waited: compaction:<revision:9 >',
  ],
  ['{"level":"warn","msg":"apply request took too long","took":"950.2ms","prefix":"","request":"put:<>"}', undefined],
  [
    '{"level":"warn","msg":"apply request took too long","took":"9s","prefix":"read-only range ","request":"k"}',
    undefined,
  ],
])('a request that has held up all others is quoted: %s', (line, expected) => {
  const log = readLog(new Map([['slow', `${new Date(NOW_MS).toISOString()} stderr F ${line}`]]), NOW_MS, 0);
  const situation = report(() => ({ blockingRequest: log.blockingRequest }))(after());
  expect(statusReport(situation, {}, NOW_MS).remarks).toEqual(expected ? [`etcd on node003 has just ${expected}`] : []);
});

test('the node whose member was just removed is the first spare, as the plan announced', () => {
  const inventory = { groups: new Map([['masters', ['node001', 'node003']]]) };
  const known = { members: ['node001'], former: ['node001', 'node004'], inventory, site: { statuses: new Map() } };
  const spares = chosen => sparesAmong(['node005', 'node003', 'node004'], { ...known, chosen });
  expect(spares([])).toEqual(['node004', 'node003', 'node005']);
  expect(spares(['node005']), 'unless an unfinished run has chosen one').toEqual(['node005', 'node004', 'node003']);
});

test.each([
  '{"level":"warn","msg":"failed to parse a JWT token","token":"eyJ.secret","error":"crypto/rsa: verification error"}',
  '2026-01-01 00:00:00.1 W | auth: invalid auth token: secret.12',
])("a client's token is not quoted: %s", line => {
  const { complaints } = readLog(
    new Map([['complaints', `${new Date(NOW_MS).toISOString()} stderr F ${line}`]]),
    NOW_MS,
    0,
  );
  expect(complaints).toEqual([expect.not.stringContaining('secret')]);
});
