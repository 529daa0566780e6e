// `quorate undo` takes back what its run has changed, and leaves what has been changed since.
import { describe, expect, test } from 'vitest';
import { DAY_MS, issueCertificate } from '../../../src/memory-cluster/certificates.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { expireCertificateSoon } from '../../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { afterTask, filesOf, pathOf } from '../maintenance/certificate-site.ts';
import { said } from '../maintenance/watch.ts';

const flagsOf = (cluster: MemoryCluster, ...names: string[]) =>
  names.map(name => cluster.machine('node001').runningFlags.get(name));

/** Interrupts set-options on the only member, changes options in a later run, and takes the first run back. */
async function undoAfter(cluster: MemoryCluster, first: Record<string, number>, later: Record<string, number>) {
  const [[flag, value]] = Object.entries(first);
  const at: AtMoment = () => (cluster.machine('node001').etcdFlags.get(flag) === String(value) ? 'stop' : undefined);
  const interrupted = await runOn(cluster, 'set-options', { options: first }, { at });
  expect(interrupted.outcome).toBe('interrupted');
  expect(said(await runOn(cluster, 'set-options', { options: later }))).toBe('');
  expect(said(await interrupted.resume({ undoes: true }))).toBe('');
}

describe.each(MACHINES)('on %s', platform => {
  test('undo keeps the quota and the option value that a later run has set', async () => {
    const cluster = await memoryCluster({ platform, voters: 1 });
    const later = { 'quota-backend-bytes': 4 * 2 ** 30, 'max-snapshots': 11 };
    await undoAfter(cluster, { 'max-wals': 9, 'max-snapshots': 9 }, later);
    expect(flagsOf(cluster, 'max-wals', ...Object.keys(later))).toEqual([
      undefined,
      ...Object.values(later).map(String),
    ]);
  });
});

test.each([
  ['another option', { 'election-timeout': 3000 }, ['100', '3000']],
  ['the same option', { 'heartbeat-interval': 200 }, ['200', '1000']],
])('under BCM, undo keeps a value of %s that was set later for the whole cluster', async (_, later, expected) => {
  const cluster = await memoryCluster({ voters: 1 });
  await undoAfter(cluster, { 'heartbeat-interval': 150 }, later);
  expect(flagsOf(cluster, 'heartbeat-interval', 'election-timeout')).toEqual(expected);
});

test('undo keeps a certificate that was replaced again after the run', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
  expireCertificateSoon(cluster, 'node002');
  const at = afterTask('Issue a new certificate for node002', () => 'kill');
  const killed = await runOn(cluster, 'renew-certificate', { node: 'node002' }, { at });
  expect(killed.outcome).toBe('killed');

  await cluster.pass(3600);
  const { disk, address } = cluster.machine('node002');
  const path = pathOf(cluster, 'node002', 'cert-file');
  const fromMs = cluster.clock.now();
  disk.writeText(`${path}.~2~`, disk.text(path));
  disk.writeText(
    path,
    issueCertificate({ commonName: 'later', names: [address, '127.0.0.1'], fromMs, toMs: fromMs + 365 * DAY_MS }),
  );
  const later = filesOf(cluster);

  await killed.resume({ undoes: true });
  expect(filesOf(cluster)).toEqual(later);
});
