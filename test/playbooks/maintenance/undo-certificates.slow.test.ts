// Runs of rotate-authority and renew-certificate that fail or are killed, and what is taken back then.
import { describe, expect, test } from 'vitest';
import type { PlatformName } from '../../../src/core/cluster.ts';
import { DAY_MS, issueCertificate } from '../../../src/memory-cluster/certificates.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { expireCertificateSoon } from '../../../src/memory-cluster/events.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { afterTask, filesOf, MEMBERS, pathOf, read, spoilKey } from './certificate-site.ts';
import { said, undoOf } from './watch.ts';

const HOUR_S = 3600;

const recordsOf = ({ machines }: MemoryCluster): readonly string[] =>
  machines
    .flatMap(({ disk }) => disk.allFiles().map(({ path }) => path))
    .filter(path => /\.(next|rotation)$/.test(path));

describe.each<PlatformName>(['systemd', 'kubeadm'])('rotate-authority on %s', platform => {
  test('stops at the first member that cannot use its new key, and takes everything back', async () => {
    const cluster = await memoryCluster({ voters: 3, platform });
    const before = filesOf(cluster);
    const at = afterTask('Issue new certificates on node003', () => spoilKey(cluster, 'node003'));
    const run = await runOn(cluster, 'rotate-authority', {}, { at });
    expect(said(run)).toContain('member-harmed');
    const issued = run.events.flatMap(event =>
      event.type === 'changing' ? (/^Issue new certificates on (.+)/.exec(event.where.name)?.[1] ?? []) : [],
    );
    expect(issued.at(-1)).toBe('node003');
    expect(undoOf(run)?.done[0]).toBe('Issue new certificates on node003');
    expect(undoOf(run)?.left).toEqual([]);
    expect([filesOf(cluster), recordsOf(cluster)]).toEqual([before, []]);
    expect(said(await runOn(cluster, 'rotate-authority'))).toBe('');
  });

  test.each(['Create the new authority', 'Trust the new authority on node003', 'Issue new certificates on node003'])(
    'is taken back after a kill at "%s", and has no key in its journal',
    async task => {
      const cluster = await memoryCluster({ voters: 3, platform });
      const before = filesOf(cluster);
      const killed = await runOn(cluster, 'rotate-authority', {}, { at: afterTask(task, () => 'kill') });
      const undone = await killed.resume({ undoes: true });
      expect(said(undone)).toBe('');
      expect([filesOf(cluster), recordsOf(cluster)]).toEqual([before, []]);
      expect(JSON.stringify([...cluster.journals.values()])).not.toContain('PRIVATE KEY');
    },
  );

  test('never trusts a dropped authority again, and says how to finish', async () => {
    const cluster = await memoryCluster({ voters: 3, platform });
    await runOn(cluster, 'rotate-authority');
    const at = afterTask('Drop the old authority on node003', () => 'kill');
    const undone = await (await runOn(cluster, 'rotate-authority', { drop_old: true }, { at })).resume({
      undoes: true,
    });
    expect(undone.outcome).not.toBe('done');
    expect(JSON.stringify(undone.events)).toMatch(/not trusted again.*-e drop_old=true/);
    expect(read(cluster, 'node003', pathOf(cluster, 'node003', 'trusted-ca-file'))).toHaveLength(1);
    expect(said(await runOn(cluster, 'rotate-authority', { drop_old: true }))).toBe('');
  });

  test('keeps the new authority while a host that has died may depend on it', async () => {
    const cluster = await memoryCluster({ voters: 3, platform });
    const before = filesOf(cluster);
    const at = afterTask('Issue new certificates on node003', () => void cluster.machine('node003').powerOff());
    const run = await runOn(cluster, 'rotate-authority', {}, { at });
    expect(run.outcome).not.toBe('done');
    expect(read(cluster, 'node001', pathOf(cluster, 'node001', 'trusted-ca-file'))).toHaveLength(2);
    cluster.machine('node003').powerOn();
    await cluster.pass(30);
    expect(said(await run.resume({ undoes: true }))).toBe('');
    expect([filesOf(cluster), recordsOf(cluster)]).toEqual([before, []]);
  });
});

describe.each<[PlatformName, string]>([
  ['bcm', 'Stop node003, move its certificate'],
  ['systemd', 'Issue a new certificate for node003'],
  ['kubeadm', 'Renew the certificates of node003'],
])('renew-certificate on %s', (platform, task) => {
  async function expiring(): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ voters: 3, platform });
    for (const node of MEMBERS) expireCertificateSoon(cluster, node);
    return cluster;
  }

  test('is taken back after a kill', async () => {
    const cluster = await expiring();
    const before = filesOf(cluster);
    const killed = await runOn(cluster, 'renew-certificate', {}, { at: afterTask(task, () => 'kill') });
    expect(said(await killed.resume({ undoes: true }))).toBe('');
    expect(filesOf(cluster)).toEqual(before);
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  // BCM writes its files after the task has ended; its failure is in bcm-certificate.test.ts.
  if (platform !== 'bcm')
    test('puts the old certificates back if a member cannot use its new key', async () => {
      const cluster = await expiring();
      const before = filesOf(cluster);
      const run = await runOn(
        cluster,
        'renew-certificate',
        {},
        { at: afterTask(task, () => spoilKey(cluster, 'node003')) },
      );
      expect(run.outcome).not.toBe('done');
      expect(filesOf(cluster)).toEqual(before);
    });

  test.each([
    ['had expired before the run', -1, 0],
    ['has expired since', 1, 2],
  ])('does not return to a certificate that %s', async (_, hoursLeft, hoursLater) => {
    const cluster = await memoryCluster({ voters: 3, platform });
    const { disk, address } = cluster.machine('node003');
    const path = pathOf(cluster, 'node003', 'cert-file');
    const toMs = cluster.clock.now() + hoursLeft * HOUR_S * 1000;
    const old = issueCertificate({ commonName: 'old', names: [address], fromMs: toMs - 365 * DAY_MS, toMs });
    disk.writeText(path, old);
    const killed = await runOn(cluster, 'renew-certificate', {}, { at: afterTask(task, () => 'kill') });
    await cluster.pass(60 + hoursLater * HOUR_S);
    const undone = await killed.resume({ undoes: true });
    expect(JSON.stringify(undone.events)).toMatch(/is not put back, because .*expired on.*renew-certificate/);
    expect(disk.text(path)).not.toBe(old);
  });
});
