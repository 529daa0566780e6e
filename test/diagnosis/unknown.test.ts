// Tests how `status` reports members that it could not examine, and causes that it must not guess.
import { expect, test } from 'vitest';
import { healthyStateOf } from '../../src/diagnosis/checks/clues/changes.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { bcmCluster } from '../../src/platforms/bcm/cluster.ts';
import { MACHINES } from '../../src/stage/stage.ts';
import { setLogin } from '../support/cluster-events.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { after, alarm, DISARM, databasesOf, healthy, NOW_MS, slowOn } from './edits.ts';
import { differing, report } from './measured-cases.ts';

const statusOf = situation => statusReport(situation, { cluster: bcmCluster('kube-default') }, NOW_MS);

const unexamined = (situation, fields) => ({
  ...situation,
  nodes: situation.nodes.map(node => (node.name === 'node003' ? { ...node, report: undefined, ...fields } : node)),
});

/** Gives each member's process these flags. */
const runningWith = (situation, flags) => {
  const values = new Map(Object.entries(flags).map(([name, value]) => [name, { value }]));
  const running = { values, peerUrls: [], dataDir: '/var/lib/etcd', walDir: '/var/lib/etcd/member/wal' };
  const withFlags = node => ({ ...node, report: { ...node.report, host: { ...node.report.host, running } } });
  return { ...situation, nodes: situation.nodes.map(withFlags) };
};

test.each([
  ['is slow', { isSlow: true }, /ssh node003 .top/],
  ['refuses the login', { loginProblem: { why: 'the key is refused', fix: 'add your key' } }, /Add your key/],
  ['does not answer over ssh', {}, /ssh/],
  ['is down in the eyes of BCM', { deviceStatus: 'DOWN' }, /ssh/],
])('status gives a warning with advice for a serving member whose host %s', (_, fields, hint) => {
  const { causes, advice, checks } = statusOf(unexamined(healthy, fields));
  expect(causes).toMatchObject([{ kind: 'not-examined', severity: 'warning', hint: expect.stringMatching(hint) }]);
  expect(causes[0].text).toContain('node003');
  expect(advice.instead).toContain('node003');
  expect(checks.find(({ name }) => name === 'members').outcome).toBe('incomplete');
});

test('a repair comes before the warning about a host that was not examined', () => {
  const full = after(alarm('NOSPACE'), databasesOf(2.2e9));
  expect(statusOf(unexamined(full, { isSlow: true })).causes.map(({ kind }) => kind)).toEqual([
    'quota-exceeded',
    'not-examined',
  ]);
});

test('after the quota was raised by hand, status advises only clearing the alarm', () => {
  const alarmed = after(alarm('NOSPACE'), databasesOf(7.5e6, 7.5e6));
  const raised = runningWith(alarmed, { 'quota-backend-bytes': String(2 ** 32) });
  expect(statusOf(raised).plan).toMatchObject([{ action: 'clear the alarm', command: DISARM }]);
});

test('status does not advise clearing the alarm while the members still run with the old quota', () => {
  const alarmed = after(alarm('NOSPACE'), databasesOf(7.5e6, 7.5e6));
  const pending = runningWith(alarmed, { 'quota-backend-bytes': '8000000' });
  expect(statusOf(pending).advice.command).not.toBe(DISARM);
});

test('a recent change is not offered as the cause of a symptom while a rule names one', () => {
  const before = differing({ '--quota-backend-bytes': '8000000' }, { '--quota-backend-bytes': '8000000' })(healthy);
  const now = differing(
    { '--quota-backend-bytes': '100000000' },
    { '--quota-backend-bytes': '100000000' },
  )(after(alarm('NOSPACE'), databasesOf(2.2e9), slowOn('node003', 'fsync')));
  const { causes } = statusOf({ ...now, lastHealthy: healthyStateOf(before, NOW_MS - 60_000) });
  expect(causes.map(({ kind }) => kind)).toContain('disk-slow');
  expect(causes.map(({ hint }) => hint).join()).not.toContain('quota-backend-bytes');
});

test('members that refuse every write are an error, and the first line says so', () => {
  const { impact, causes } = statusOf(runningWith(healthy, { 'max-request-bytes': '0' }));
  expect(causes).toMatchObject([{ kind: 'writes-refused', severity: 'error' }]);
  expect(impact).toMatchObject({ service: 'read-only', text: expect.stringContaining('accepts no writes') });
});

test.each(['etcd', 'li'])('the name %s of a member does not make its usual paths differ', name => {
  const paths = { '--log-outputs': '/var/lib/etcd/log' };
  const named = report(({ settings }) => ({ settings: new Map([...settings, ['name', name]]) }));
  expect(statusOf(named(differing(paths, paths)(healthy))).remarks).toEqual([]);
});

test.each(MACHINES)('on %s, data that the login may not read never count as lost', async platform => {
  const cluster = await memoryCluster({ platform, voters: 3 });
  cluster.machine('node003').stop();
  await cluster.pass(10);
  for (const node of ['node002', 'node003']) setLogin(cluster, node, 'unprivileged');
  const { causes, plan } = await statusOn(cluster);
  expect(causes.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['login-fails', 'not-examined']));
  expect(causes.find(({ kind }) => kind === 'login-fails').hint).toContain('--become');
  expect(JSON.stringify([causes, plan])).not.toMatch(/are gone|replace|read-only/);
});
