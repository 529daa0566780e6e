import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { AUTHORITY as FILES } from '../../../src/lab/systemd/installation.ts';
import {
  AUTHORITY,
  AUTHORITY_KEY,
  DAY_MS,
  issueAuthority,
  issueCertificate,
  MEMBER_KEY,
  newPrivateKey,
} from '../../../src/memory-cluster/certificates.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { ETCD_UNIT } from '../../../src/memory-cluster/machine.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { connectClient } from '../../support/cluster-events.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { fixedTest, sweepSize } from '../../support/sweeps.ts';
import { CLIENT, filesOf, MEMBERS, pathOf, read, site } from './certificate-site.ts';
import { said, watch } from './watch.ts';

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
    disk.writeText(PEERS.key, MEMBER_KEY, 0o600, 'etcd');
    disk.writeText('/etc/etcd.env', `${disk.text('/etc/etcd.env')}${settings}`);
    node.stop(ETCD_UNIT);
    node.start(ETCD_UNIT);
  }
}

const HOSTS = ['node001', 'node002', 'node003', 'control1'];

/** Returns a check that fails the test as soon as a process would reject the certificate of another. It knows what each has loaded. */
function trustCheck(cluster: MemoryCluster): () => void {
  const loaded = new Map<string, ReturnType<typeof read>>();
  let checked = '';
  return () => {
    const machines = HOSTS.map(name => cluster.machine(name));
    const paths = machines.map(({ etcdFlags }) => etcdFlags.get('cert-file') ?? CLIENT);
    // Parsing and verifying certificates is slow, and most changes affect neither them nor a process.
    const state = machines.map(({ disk, pids }, i) => `${[...pids.values()]} ${disk.text(paths[i])}`).join();
    if (state === checked) return;
    checked = state;
    const shown = machines.flatMap(({ name }, i) => read(cluster, name, paths[i]));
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

/** Gives the authority a certificate with the same key that ends this many days from now. */
function expireAuthority(cluster: MemoryCluster, days: number): void {
  const toMs = cluster.clock.now() + days * DAY_MS;
  const short = issueAuthority(AUTHORITY_KEY, { commonName: 'ca', names: ['ca'], fromMs: toMs - 900 * DAY_MS, toMs });
  for (const host of [...HOSTS, 'headnode']) cluster.machine(host).disk.writeText(FILES.cert, short);
}

describe('rotate-authority', () => {
  fixedTest(
    'locks nobody out, drops the old authority only in a second run, and leaves a key that can add members',
    async () => {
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
    },
  );

  const everyKill = Array.from({ length: 40 }, (_, i) => i + 1);
  const kills = sweepSize({ ci: [9], wide: [2, 15, 28], exhaustive: everyKill });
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

  fixedTest('changes separate authorities of peers and clients one at a time', async () => {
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

  fixedTest('extends the authority with its key, and keeps all certificates', async () => {
    const cluster = await site();
    const before = read(cluster, 'control1', CLIENT).join();
    const at = checking(trustCheck(cluster));
    expect(said(await runOn(cluster, 'rotate-authority', { extend: true, days: 9000 }, { at }))).toBe('');
    expectRotated(cluster);
    expect(read(cluster, 'control1', CLIENT).join()).toBe(before);
  });

  fixedTest('is what status advises for an authority that expires soon', async () => {
    const cluster = await site();
    expireAuthority(cluster, 60);
    await runOn(cluster, 'renew-certificate');
    expect((await statusOn(cluster)).advice.command).toBe('quorate run rotate-authority -e extend=true');
  });

  fixedTest('refuses under BCM, and without the key', async () => {
    expect(said(await runOn(await memoryCluster({ voters: 3 }), 'rotate-authority'))).toContain(
      'BCM owns this authority',
    );
    const cluster = await site();
    cluster.machine('headnode').disk.remove(FILES.key);
    expect(said(await runOn(cluster, 'rotate-authority'))).toContain('the key of the authority is not in');
  });

  fixedTest.each(['systemd', 'kubeadm'] as const)(
    'on %s, plans and makes the changes of one host at a time',
    async platform => {
      const cluster = await memoryCluster({ voters: 3, platform });
      for (const inputs of [{}, { drop_old: true }]) {
        const { events, error } = await runOn(cluster, 'rotate-authority', inputs);
        expect(error).toBeUndefined();
        const changes = events.flatMap(event => (event.type === 'changing' ? [event.changes] : []));
        const hostsOf = (list: (typeof changes)[number]) =>
          new Set(list.flatMap(({ what }) => /\.(?:pem|crt) on (\w+)$/.exec(what)?.[1] ?? []));
        expect(Math.max(...changes.map(list => hostsOf(list).size))).toBe(1);
      }
    },
  );

  fixedTest('can stop once the new CA is trusted, and continues from there without another restart', async () => {
    const cluster = await site();
    const certificates = () => filesOf(cluster).map(files => files.slice(0, 4));
    const before = certificates();
    expect(said(await runOn(cluster, 'rotate-authority', { trust_only: true }))).toBe('');
    expect(certificates()).toEqual(before);
    for (const host of HOSTS) expect(read(cluster, host, FILES.cert)).toHaveLength(2);
    const watched = watch(cluster);
    expect(said(await runOn(cluster, 'rotate-authority', {}, watched))).toBe('');
    expect(watched.starts).toEqual([]);
    expect(certificates()).not.toEqual(before);
  });

  fixedTest('shows the change of each host in its plan, and warns that other clients will be locked out', async () => {
    const { events } = await runOn(await site(), 'rotate-authority', {}, { prompts: { ask: async () => false } });
    const warnings = events.flatMap(event => (event.type === 'warning' ? event.message : []));
    expect(warnings).toContainEqual(expect.stringMatching(/lock out every other client.*-e trust_only=true/));
    const planned = events.flatMap(event => (event.type === 'planned-changes' ? event.steps : []));
    for (const host of HOSTS)
      expect(planned.map(({ name }) => name)).toEqual(
        expect.arrayContaining([`Trust the new authority on ${host}`, `Issue new certificates on ${host}`]),
      );
  });

  fixedTest.each([
    ['', 'CN=ca'],
    ['issue', expect.stringMatching(/^CN=ca-\d+$/)],
  ])('follows the answer "%s" on whether to issue certificates once the new CA is trusted', async (answer, issuer) => {
    const cluster = await site();
    const prompts = { ask: async () => true, prompt: async () => answer };
    expect(said(await runOn(cluster, 'rotate-authority', {}, { prompts }))).toBe('');
    expect(read(cluster, 'node001', FILES.cert)).toHaveLength(2);
    expect(read(cluster, 'control1', CLIENT)[0]?.issuer).toEqual(issuer);
  });

  fixedTest('needs --allow to issue certificates while an unknown client is connected', async () => {
    const cluster = await site();
    connectClient(cluster, 'patroni', 'node002', 'node001');
    const before = filesOf(cluster);
    expect(said(await runOn(cluster, 'rotate-authority'))).toContain('10.141.0.2 (patroni on node002)');
    expect(filesOf(cluster)).toEqual(before);
    expect(said(await runOn(cluster, 'rotate-authority', { trust_only: true }))).toBe('');
    expect(said(await runOn(cluster, 'rotate-authority'))).toContain('--allow unknown-clients');
    expect(said(await runOn(cluster, 'rotate-authority', {}, { allow: ['unknown-clients'] }))).toBe('');
    expect(said(await runOn(cluster, 'rotate-authority', { drop_old: true }))).toBe('');
    expectRotated(cluster);
  });

  fixedTest('issues no certificates if an unknown client connects while the members restart', async () => {
    const cluster = await site();
    const before = read(cluster, 'node001', pathOf(cluster, 'node001', 'cert-file')).join();
    const at: AtMoment = moment => {
      if ('event' in moment && moment.event.type === 'changing') connectClient(cluster, 'calico', 'node004', 'node001');
      return undefined;
    };
    expect(said(await runOn(cluster, 'rotate-authority', {}, { at }))).toContain('10.141.0.4 (calico on node004)');
    expect(read(cluster, 'node001', pathOf(cluster, 'node001', 'cert-file')).join()).toBe(before);
  });

  fixedTest(
    'gives the new key to the hosts that have the old one, so that it survives the loss of the first',
    async () => {
      const cluster = await site();
      cluster.machine('headnode').disk.remove(FILES.key);
      for (const node of ['node001', 'node002']) cluster.machine(node).disk.writeText(FILES.key, AUTHORITY_KEY, 0o600);
      expect(said(await runOn(cluster, 'rotate-authority'))).toBe('');
      const holders = cluster.machines.filter(({ disk }) => disk.find(`${FILES.key}.next`)).map(({ name }) => name);
      expect(holders).toEqual(['node001', 'node002']);
      cluster.machine('node001').powerOff();
      await cluster.pass(10);
      expect(said(await runOn(cluster, 'replace-failed-member', { node: 'node001', replacement: 'node004' }))).toBe('');
      expect(said(await runOn(cluster, 'rotate-authority', { drop_old: true }))).toBe('');
      for (const node of ['node002', 'node003', 'node004']) expect(read(cluster, node, FILES.cert)).toHaveLength(1);
      expect(cluster.machine('node002').disk.text(FILES.key)).not.toBe(AUTHORITY_KEY);
      expect(cluster.machine('node004').disk.find(FILES.key)).toBeUndefined();
    },
  );

  fixedTest('a former member that was off gets the present authority when it is added again', async () => {
    const cluster = await site();
    expect(said(await runOn(cluster, 'migrate-member', { from: 'node003', to: 'node004' }))).toBe('');
    cluster.machine('node003').powerOff();
    for (const inputs of [{}, { drop_old: true }])
      expect(said(await runOn(cluster, 'rotate-authority', inputs))).toBe('');
    cluster.machine('node003').powerOn();
    expect(said(await runOn(cluster, 'migrate-member', { from: 'node004', to: 'node003' }))).toBe('');
    const [authority] = read(cluster, 'node001', FILES.cert);
    expect(read(cluster, 'node003', FILES.cert).join()).toBe(String(authority));
    const [own] = read(cluster, 'node003', pathOf(cluster, 'node003', 'peer-cert-file'));
    expect(authority && own?.verify(authority.publicKey)).toBe(true);
  });

  fixedTest('a member that returns with the old certificates gets current ones from renew-certificate', async () => {
    const cluster = await site();
    const { disk } = cluster.machine('node003');
    const old = [...disk.below(dirname(FILES.cert))];
    for (const inputs of [{}, { drop_old: true }])
      expect(said(await runOn(cluster, 'rotate-authority', inputs))).toBe('');
    for (const [name, entry] of old) disk.set(`${dirname(FILES.cert)}/${name}`, entry);
    const watched = watch(cluster);
    expect(said(await runOn(cluster, 'renew-certificate', {}, watched))).toBe('');
    expect(watched.starts).toEqual(['node003']);
    expectRotated(cluster);
  });

  fixedTest('a renewal between the runs does not go back to the old authority', async () => {
    const cluster = await site();
    expect(said(await runOn(cluster, 'rotate-authority'))).toBe('');
    const path = pathOf(cluster, 'node002', 'cert-file');
    cluster.machine('node002').disk.remove(path);
    expect(said(await runOn(cluster, 'renew-certificate', { node: ['node002'] }))).toBe('');
    expect(read(cluster, 'node002', path)[0]?.issuer).toMatch(/^CN=ca-\d{14}$/);
  });

  fixedTest('finishes a rotation whose new key an earlier release has left on one host only', async () => {
    const cluster = await site();
    expect(said(await runOn(cluster, 'rotate-authority'))).toBe('');
    const { disk } = cluster.machine('node002');
    disk.writeText(FILES.key, AUTHORITY_KEY, 0o600);
    expect(said(await runOn(cluster, 'rotate-authority', { drop_old: true }))).toBe('');
    expect(disk.text(FILES.key)).toBe(cluster.machine('headnode').disk.text(FILES.key));
    expectRotated(cluster);
  });

  fixedTest('refuses an extension that would shorten the authority', async () => {
    const cluster = await site();
    const before = filesOf(cluster);
    expect(said(await runOn(cluster, 'rotate-authority', { extend: true, days: 400 }))).toContain('would shorten it');
    expect(filesOf(cluster)).toEqual(before);
  });

  fixedTest('extends an authority that has expired, although the cluster cannot be read', async () => {
    const cluster = await site();
    expireAuthority(cluster, -1);
    for (const node of MEMBERS) cluster.machine(node).stop();
    expect(said(await runOn(cluster, 'rotate-authority'))).toContain('-e extend=true');
    expect(said(await runOn(cluster, 'rotate-authority', { extend: true }, { allow: ['unseen'] }))).toBe('');
    expectRotated(cluster);
    expect(Date.parse(read(cluster, 'node002', FILES.cert)[0]?.validTo ?? '')).toBeGreaterThan(cluster.clock.now());
  });

  fixedTest('fails if the files are right but a running member has not loaded them', async () => {
    const cluster = await site();
    expect(said(await runOn(cluster, 'rotate-authority', { trust_only: true }))).toBe('');
    const check = `- hosts: headnode\n  tasks:\n    - etcd_authority_check: { state: STATE, members: [${MEMBERS}] }\n`;
    expect(said(await runOn(cluster, check.replace('STATE', 'trusted')))).toBe('');
    expect(said(await runOn(cluster, check.replace('STATE', 'issued')))).toContain(
      'a certificate of the old authority',
    );
    cluster.machine('node002').etcdStartedAtMs = cluster.machine('node002').disk.get(`${FILES.cert}.~1~`).modifiedAtMs;
    expect(said(await runOn(cluster, check.replace('STATE', 'trusted')))).toContain('node002 does not trust the new');
  });
});
