import { describe, expect, test } from 'vitest';
import { AUTHORITY as FILES } from '../../../src/lab/systemd/installation.ts';
import { API_SERVER_UNIT } from '../../../src/memory-cluster/api-server.ts';
import {
  AUTHORITY,
  certificateOfHost,
  DAY_MS,
  issueAuthority,
  issueCertificate,
  MEMBER_KEY,
  newPrivateKey,
} from '../../../src/memory-cluster/certificates.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { ETCD_UNIT } from '../../../src/memory-cluster/machine.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { statusOn } from '../../../src/memory-cluster/status.ts';
import { certificatesIn } from '../../../src/platforms/pki/authority.ts';
import { full } from '../../support/full.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said } from './watch.ts';

const CLIENT = '/etc/kubernetes/pki/etcd-client.crt';

/** Three members, and an API server whose certificate expires in ten days. */
async function site(): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', apiServer: true });
  const host = cluster.machine('control1');
  const unit = `/etc/systemd/system/${API_SERVER_UNIT}`;
  const flags = `--etcd-cafile=${FILES.cert} --etcd-certfile=${CLIENT} --etcd-keyfile=${CLIENT}.key --etcd-servers`;
  host.disk.writeText(unit, host.disk.text(unit)?.replace('--etcd-servers', flags) ?? '');
  host.disk.writeText(FILES.cert, AUTHORITY);
  host.disk.writeText(CLIENT, certificateOfHost(host, cluster.clock.now() + 10 * DAY_MS));
  host.disk.writeText(`${CLIENT}.key`, MEMBER_KEY, 0o600);
  host.reloadUnits();
  host.stop(API_SERVER_UNIT);
  host.start(API_SERVER_UNIT);
  return cluster;
}

const PEERS = { authority: '/etc/peers/ca.crt', cert: '/etc/peers/peer.crt', key: '/etc/peers/peer.key' };

function separatePeerAuthority(cluster: MemoryCluster): void {
  const key = newPrivateKey();
  const lifetime = { fromMs: cluster.clock.now() - DAY_MS, toMs: cluster.clock.now() + 900 * DAY_MS };
  const authority = issueAuthority(key, { commonName: 'ca', names: ['peers'], ...lifetime });
  const settings = `ETCD_PEER_TRUSTED_CA_FILE=${PEERS.authority}\nETCD_PEER_CERT_FILE=${PEERS.cert}\nETCD_PEER_KEY_FILE=${PEERS.key}\n`;
  cluster.machine('headnode').disk.writeText('/etc/peers/ca.key', key, 0o600);
  for (const node of cluster.nodes.slice(0, 3)) {
    const { name, address, disk } = node;
    disk.writeText(PEERS.authority, authority);
    disk.writeText(PEERS.cert, issueCertificate({ commonName: name, names: [address], ...lifetime }, key));
    disk.writeText(PEERS.key, MEMBER_KEY, 0o600);
    disk.writeText('/etc/etcd.env', `${disk.text('/etc/etcd.env')}${settings}`);
    node.stop(ETCD_UNIT);
    node.start(ETCD_UNIT);
  }
}

const read = (cluster: MemoryCluster, host: string, path: string) =>
  certificatesIn(cluster.machine(host).disk.text(path) ?? '');
const HOSTS = ['node001', 'node002', 'node003', 'control1'];

/** Returns a check that fails the test as soon as a process would reject the certificate of another. It knows what each has loaded. */
function trustCheck(cluster: MemoryCluster): () => void {
  const loaded = new Map<string, ReturnType<typeof read>>();
  return () => {
    const machines = HOSTS.map(name => cluster.machine(name));
    const shown = machines.flatMap(({ name, etcdFlags }) => read(cluster, name, etcdFlags.get('cert-file') ?? CLIENT));
    for (const { name, pids } of machines.filter(one => one.pids.size > 0)) {
      const process = `${name} ${[...pids.values()]}`;
      const trusted = loaded.get(process) ?? read(cluster, name, FILES.cert);
      loaded.set(process, trusted);
      expect(
        shown.filter(one => !trusted.some(({ publicKey }) => one.verify(publicKey))),
        process,
      ).toEqual([]);
    }
  };
}

/** Checks the trust after each change, and kills the run after the change with the number `killAt`. */
function checking(check: () => void, killAt = 0): AtMoment {
  let changes = 0;
  check();
  return moment => {
    if (!('job' in moment) || !moment.job.id.includes('.do-')) return undefined;
    check();
    changes += 1;
    return changes === killAt ? 'kill' : undefined;
  };
}

function expectRotated(cluster: MemoryCluster): void {
  for (const host of [...HOSTS, 'headnode']) {
    const trusted = read(cluster, host, FILES.cert).map(String);
    expect(trusted, host).toHaveLength(1);
    expect(trusted, host).not.toContain(AUTHORITY);
  }
  expect(cluster.machine('headnode').disk.find(`${FILES.key}.rotation`)).toBeUndefined();
  expect(cluster.healthyVoters).toHaveLength(3);
}

describe('rotate-authority', () => {
  test('locks nobody out, drops the old authority only in a second run, and leaves a key that can add members', async () => {
    const cluster = await site();
    const at = checking(trustCheck(cluster));
    expect(said(await runOn(cluster, 'rotate-authority', { drop_old: true }))).toContain('no old one to drop');
    const first = await runOn(cluster, 'rotate-authority', {}, { at });
    expect(said(first)).toBe('');
    expect(JSON.stringify(first.events)).toContain(`the API server with ${CLIENT} on control1`);
    expect(read(cluster, 'node001', FILES.cert)).toHaveLength(2);
    const second = await runOn(cluster, 'rotate-authority', { drop_old: true }, { at });
    expect(said(second)).toBe('');
    expect(JSON.stringify([first, second])).not.toContain('PRIVATE KEY');
    expectRotated(cluster);
    expect(said(await runOn(cluster, 'migrate-member', { from: 'node003', to: 'node004' }))).toBe('');
  });

  const kills = full ? Array.from({ length: 40 }, (_, i) => i + 1) : [9];
  test.each(kills)('is finished after a kill at change %i of each run', async killAt => {
    const cluster = await site();
    const check = trustCheck(cluster);
    for (const inputs of [{}, { drop_old: true }]) {
      const killed = await runOn(cluster, 'rotate-authority', inputs, { at: checking(check, killAt) });
      await cluster.pass(200);
      if (killed.outcome === 'done') continue;
      const options = { at: checking(check) };
      const resumes = killAt % 2 === 0 || !cluster.machine('headnode').disk.find(`${FILES.key}.rotation`);
      expect(said(await (resumes ? killed.resume(options) : runOn(cluster, 'rotate-authority', inputs, options)))).toBe(
        '',
      );
    }
    expectRotated(cluster);
  });

  test('changes separate authorities of peers and clients one at a time', async () => {
    const cluster = await site();
    separatePeerAuthority(cluster);
    await cluster.pass(10);
    const trusted = () => ({
      peers: read(cluster, 'node002', PEERS.authority).join(),
      clients: read(cluster, 'node002', FILES.cert).join(),
    });
    expect(said(await runOn(cluster, 'rotate-authority'))).toContain('-e authority=peers');
    for (const authority of ['peers', 'clients'] as const) {
      const before = trusted();
      const first = await runOn(cluster, 'rotate-authority', { authority });
      expect(said(first)).toBe('');
      expect(JSON.stringify(first.events)).toContain(`-e drop_old=true -e authority=${authority}`);
      expect(said(await runOn(cluster, 'rotate-authority', { authority, drop_old: true }))).toBe('');
      expect(trusted()).toEqual({ ...before, [authority]: expect.not.stringContaining(before[authority]) });
    }
    expectRotated(cluster);
    const [issuer] = read(cluster, 'node001', PEERS.authority);
    expect(issuer && read(cluster, 'node003', PEERS.cert)[0]?.verify(issuer.publicKey)).toBe(true);
  });

  test('extends the authority with its key, and keeps all certificates', async () => {
    const cluster = await site();
    const before = read(cluster, 'control1', CLIENT).join();
    const at = checking(trustCheck(cluster));
    expect(said(await runOn(cluster, 'rotate-authority', { extend: true, days: 9000 }, { at }))).toBe('');
    expectRotated(cluster);
    expect(read(cluster, 'control1', CLIENT).join()).toBe(before);
  });

  test('is what status advises for an authority that expires soon', async () => {
    const cluster = await site();
    await runOn(cluster, 'rotate-authority', { extend: true, days: 60 });
    await runOn(cluster, 'renew-certificate');
    expect((await statusOn(cluster)).advice.command).toBe('quorate run rotate-authority -e extend=true');
  });

  test('refuses under BCM, and without the key', async () => {
    expect(said(await runOn(await memoryCluster({ voters: 3 }), 'rotate-authority'))).toContain(
      'BCM owns this authority',
    );
    const cluster = await site();
    cluster.machine('headnode').disk.remove(FILES.key);
    expect(said(await runOn(cluster, 'rotate-authority'))).toContain('the key of the authority is not in');
  });
});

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

  test("names it if the authority's key is not at hand", async () => {
    const cluster = await site();
    cluster.machine('headnode').disk.remove(FILES.key);
    const { events } = await runOn(cluster, 'renew-certificate');
    expect(JSON.stringify(events)).toMatch(/etcd-client\.crt on control1, valid until [\d-]+, is not renewed/);
  });
});
