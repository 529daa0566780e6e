import { describe, expect, test } from 'vitest';
import { AUTHORITY as FILES } from '../../../src/lab/systemd/installation.ts';
import { certificateOfHost, DAY_MS, issueCertificate, MEMBER_KEY } from '../../../src/memory-cluster/certificates.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { CLIENT, filesOf, MEMBERS, pathOf, read, site } from './certificate-site.ts';
import { said } from './watch.ts';

/** Gives a member a certificate with this lifetime, of which `left` days remain. Returns its path. */
function expiring(
  cluster: MemoryCluster,
  node: string,
  { lifetime, left }: { lifetime: number; left: number },
): string {
  const { disk, address } = cluster.machine(node);
  const path = pathOf(cluster, node, 'cert-file');
  const toMs = cluster.clock.now() + left * DAY_MS;
  const request = { commonName: `own-${node}`, names: [address, '127.0.0.1'], fromMs: toMs - lifetime * DAY_MS, toMs };
  disk.writeText(path, issueCertificate(request));
  return path;
}

const daysOf = (from = '', to = ''): number => (Date.parse(to) - Date.parse(from)) / DAY_MS;

describe('renew-certificate', () => {
  const daysLeft = (cluster: MemoryCluster): number =>
    (Date.parse(read(cluster, 'control1', CLIENT)[0]?.validTo ?? '') - cluster.clock.now()) / DAY_MS;

  test("renews an API server's certificate, as status advises", async () => {
    const cluster = await site();
    await runOn(cluster, 'snapshot');
    const { advice } = await statusOn(cluster);
    expect(JSON.stringify(advice)).toContain('quorate run renew-certificate');
    expect(said(await runOn(cluster, 'renew-certificate'))).toBe('');
    expect(daysLeft(cluster)).toBeGreaterThan(360);
  });

  test("renews the administrator's certificate beside the authority, also if only members are named", async () => {
    const cluster = await site();
    const { disk } = cluster.machine('headnode');
    const admin = FILES.cert.replace(/ca\.pem$/, 'admin-headnode.pem');
    disk.writeText(admin, certificateOfHost(cluster.machine('headnode'), cluster.clock.now() + DAY_MS));
    disk.writeText(admin.replace(/\.pem$/, '-key.pem'), MEMBER_KEY, 0o600);
    expect(said(await runOn(cluster, 'renew-certificate', { node: MEMBERS }))).toBe('');
    expect(Date.parse(read(cluster, 'headnode', admin)[0].validTo)).toBeGreaterThan(cluster.clock.now() + 300 * DAY_MS);
  });

  test('fails and names the certificate that it could not renew if the CA key is missing', async () => {
    const cluster = await site();
    cluster.machine('headnode').disk.remove(FILES.key);
    expect(said(await runOn(cluster, 'renew-certificate'))).toMatch(/not renewed: \S+etcd-client\.crt on control1/);
  });

  test.each([
    { lifetime: 90, left: 1, days: 30 },
    { lifetime: 90, left: 29, days: 30 },
    { lifetime: 365, left: 1, days: 120 },
    { lifetime: 365, left: 150, days: 200 },
    { lifetime: 7, left: 2, days: 30 },
  ])('renews a certificate of $lifetime days with $left left for days=$days, and keeps its attributes', async given => {
    const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
    const path = expiring(cluster, 'node002', given);
    const [old] = read(cluster, 'node002', path);
    expect(said(await runOn(cluster, 'renew-certificate', { days: given.days }))).toBe('');
    const [renewed] = read(cluster, 'node002', path);
    expect(renewed?.fingerprint256).not.toBe(old?.fingerprint256);
    expect(renewed).toMatchObject({ subject: old?.subject, subjectAltName: old?.subjectAltName });
    expect(daysOf(renewed?.validFrom, renewed?.validTo)).toBe(given.lifetime);
    const before = filesOf(cluster);
    expect(said(await runOn(cluster, 'renew-certificate', { days: given.days }))).toBe('');
    expect(filesOf(cluster)).toEqual(before);
  });

  test.each([
    { lifetime: 90, left: 31, isDue: false },
    { lifetime: 90, left: 29, isDue: true },
    { lifetime: 30, left: 11, isDue: false },
    { lifetime: 30, left: 9, isDue: true },
  ])('agrees with status about a certificate of $lifetime days with $left left', async given => {
    const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
    expiring(cluster, 'node002', given);
    const before = filesOf(cluster);
    const { causes } = await statusOn(cluster);
    expect(said(await runOn(cluster, 'renew-certificate'))).toBe('');
    expect(causes.some(({ kind }) => kind === 'certificate-expires')).toBe(given.isDue);
    expect(filesOf(cluster).join() !== before.join()).toBe(given.isDue);
  });

  test("status warns of an API server's certificate of 90 days", async () => {
    const cluster = await site();
    const toMs = cluster.clock.now() + DAY_MS / 24;
    const short = issueCertificate({ commonName: 'api', names: ['api'], fromMs: toMs - 90 * DAY_MS, toMs });
    cluster.machine('control1').disk.writeText(CLIENT, short);
    expect((await statusOn(cluster)).causes.map(({ kind }) => kind)).toContain('client-certificate-expires');
  });

  test('does not end with success if the new certificates are too short for `days`', async () => {
    const cluster = await memoryCluster({ voters: 3, platform: 'kubeadm' });
    await cluster.pass(2);
    expect(said(await runOn(cluster, 'renew-certificate', { days: 400, node: [MEMBERS[1]] }))).toContain(
      'less than 400 days',
    );
  });
});
