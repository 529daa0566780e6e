// One sample of each format that a release has stored, apart from journals, timers and off-site copies.
import { readdirSync } from 'node:fs';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { describeProperty } from '../../src/etcd/model/properties.ts';
import { readMarker } from '../../src/facts/copy-marker.ts';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { withKey } from '../../src/memory-cluster/database.ts';
import { parseRecord } from '../../src/modules/etcd/restore/restore-record.ts';
import { JOIN_RECORD, readJoinRecord } from '../../src/modules/kubeadm/join-record.ts';
import { certificatesIn } from '../../src/platforms/pki/authority.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';
import { project } from '../playbook-tests/project.ts';
import { saveSnapshot } from '../support/changes-by-hand.ts';
import { rememberFor } from '../support/memory-cluster/record.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { fixture, fixturePath } from './fixtures.ts';

const stored = (path: string): string => fixture(`stored/${path}`);
const storedJson = (path: string) => JSON.parse(stored(path));
const hostWith = (files: Record<string, string>) =>
  scriptedHost({ name: '', params: {}, hosts: { node003: { files } }, expect: {} }).host;
const kindsOn = async (cluster: MemoryCluster) => (await statusOn(cluster)).causes.map(({ kind }) => kind);

test.each([1, 2, 3])('a baseline of version %i hides its findings, and no new one', async version => {
  const here = await project({});
  await cp(fixturePath(`stored/baseline/${version}`), here.folder, { recursive: true });
  const { version: written, findings } = storedJson(`baseline/${version}/quorate-baseline.json`);
  expect(written).toBe(version);
  const known = await here.quorate('lint', 'plays');
  expect(known.said).toContain('1 ignored');
  for (const { code } of findings) expect(known.said).not.toContain(`[${code}]`);

  const play = join(here.folder, 'plays/members.yml');
  const addition = '    - command: etcdctl member add node003 --peer-urls=https://node003:2380\n';
  await writeFile(play, `${await readFile(play, 'utf8')}${addition}`);
  expect((await here.quorate('lint', 'plays')).said).toContain('[voter-added]');
});

describe('the record of a cluster', () => {
  test.each(readdirSync(fixturePath('stored/cluster-record')))('%s is read without loss', name => {
    const text = stored(`cluster-record/${name}`);
    // A `pastTroubles` of 0 is read as absent.
    const { format, ...fields } = JSON.parse(text.replaceAll('"pastTroubles":0,', ''));
    expect(format).toBe(Number.parseInt(name, 10));
    const memory = parseMemory(text);
    // Format 7 has the labels of the properties, which are read as keys.
    for (const node of format === 7 ? memory.lastHealthy.hosts : [])
      node.traits = node.traits.map(([key, value]) => [describeProperty(key), value]);
    expect(memory).toMatchObject(fields);
  });

  test('of format 2 lets status notice that the same cluster has come back empty', async () => {
    const kindsWith = async (record: string) => {
      const cluster = await memoryCluster({ voters: 1 });
      rememberFor(cluster, record);
      return await kindsOn(cluster);
    };
    expect(await kindsWith('')).not.toContain('cluster-reset');
    expect(await kindsWith(stored('cluster-record/2.json'))).toContain('cluster-reset');
  });
});

test('the marker of a backup is read without loss', async () => {
  const host = hostWith({ '/copy.marker.json': stored('backup-marker.json') });
  expect(await readMarker(host, '/copy')).toMatchObject(storedJson('backup-marker.json'));
});

test('the record of a join is read without loss', async () => {
  expect(await readJoinRecord(hostWith({ [JOIN_RECORD]: stored('join-record/2') }))).toEqual({
    secrets: { tokens: ['bootstrap-token-000006', 'bootstrap-token-000007'], isUploading: false },
    hasJoined: true,
  });
});

describe.each([1, 2])('the record of a restore in format %i', format => {
  const path = `restore-record/${format}.json`;

  test('is read without loss', () => {
    const { format: _, ...fields } = storedJson(path);
    expect(parseRecord(stored(path), '')).toMatchObject(fields);
  });

  test('keeps restore-cluster from restoring again', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    const inputs = { nodes: ['node001', 'node002', 'node003'], snapshot: saveSnapshot(cluster) };
    const allow = ['quorum-lost', 'unseen', 'newer-data'];
    await runOn(cluster, 'restore-cluster', { ...inputs, despite_quorum: true }, { allow });
    const { disk } = cluster.machine('headnode');
    const file = '/cm/shared/backup/etcd/kube-default.restored.json';
    const { cluster_id, sha256, snapshot } = JSON.parse(disk.text(file) ?? '');
    disk.write(file, { kind: 'text', text: JSON.stringify({ ...storedJson(path), cluster_id, sha256, snapshot }) });

    const { outcome, error, commands } = await runOn(cluster, 'restore-cluster', inputs);
    expect({ outcome, error }).toEqual({ outcome: 'done', error: undefined });
    expect(commands.filter(command => command.includes('snapshot restore'))).toEqual([]);
  });
});

test('the identity key is recognized by the record, and no run replaces it', async () => {
  const [entry] = storedJson('identity-key.json').kvs;
  const [key = '', value = ''] = [entry.key, entry.value].map(text => Buffer.from(text, 'base64').toString());
  const withIdentity = async (identity: string): Promise<MemoryCluster> => {
    const cluster = await memoryCluster({ voters: 1 });
    while (leadingServer(cluster).data.database.revision < entry.mod_revision - 1) cluster.write();
    cluster.etcd.write(leadingServer(cluster), old => withKey(old, key, identity));
    for (let i = 0; i < 20; i += 1) cluster.write();
    const { identity: recorded, seen, format } = storedJson('cluster-record/7.json');
    // The in-memory cluster was founded years after the recording, which would be a loss by itself.
    rememberFor(cluster, JSON.stringify({ format, seen: { ...seen, atMs: cluster.clock.now() }, identity: recorded }));
    return cluster;
  };
  expect(await kindsOn(await withIdentity('another'))).toContain('cluster-reset');
  const cluster = await withIdentity(value);
  expect(await kindsOn(cluster)).not.toContain('cluster-reset');
  expect((await runOn(cluster, 'add-member', { node: 'node002', even: true })).outcome).toBe('done');
  expect(leadingServer(cluster).data.database.keys.get(key)?.value).toBe(value);
});

test('a rotation that a release began is finished with the certificate authority that it created', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16' });
  const folder = '/etc/ssl/etcd/ssl';
  const hosts = readdirSync(fixturePath('stored/rotation'));
  for (const host of hosts) {
    const { disk } = cluster.machine(host);
    for (const name of readdirSync(fixturePath(`stored/rotation/${host}`))) {
      const { mode = 0o600, owner = 'root' } = disk.find(`${folder}/${name}`) ?? {};
      disk.writeText(`${folder}/${name}`, stored(`rotation/${host}/${name}`), mode, owner);
    }
  }
  await cluster.pass(10);
  for (const machine of cluster.nodes.slice(0, 3)) machine.stop();
  for (const machine of cluster.nodes.slice(0, 3)) machine.start();
  await cluster.pass(10);

  expect((await runOn(cluster, 'rotate-authority', { drop_old: true })).error).toBeUndefined();
  const [next] = certificatesIn(stored('rotation/headnode/ca-key.pem.rotation'));
  for (const host of hosts)
    expect(certificatesIn(cluster.machine(host).disk.text(`${folder}/ca.pem`) ?? '').map(String)).toEqual([`${next}`]);
  expect(cluster.healthyVoters).toHaveLength(3);
});

describe('a recording of format 1', () => {
  async function statusFrom(name: string) {
    const here = await project({});
    const { exitCode, stdout } = await here.quorate(
      'status',
      '--from',
      fixturePath(`stored/recording/${name}`),
      '--json',
    );
    return { exitCode, report: JSON.parse(stdout) };
  }

  test('of a stopped member gives the members and the advice that its release gave', async () => {
    const { members, plan } = storedJson('recording/1-member-down.status.json');
    const { exitCode, report } = await statusFrom('1-member-down.json');
    expect(exitCode).not.toBe(0);
    expect(report).toMatchObject({ members, plan });
  });

  test('of a healthy cluster, which was anonymized, is still healthy', async () => {
    const { exitCode, report } = await statusFrom('1-anonymized.json');
    expect([exitCode, report.members.length]).toEqual([0, 3]);
  });
});
