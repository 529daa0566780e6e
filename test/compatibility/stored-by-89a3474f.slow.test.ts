// The formats that 89a3474f was the first release to store. schedule-script.integration.test.ts opens its `.history` files.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { describeProperty } from '../../src/etcd/model/properties.ts';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { withKey } from '../../src/memory-cluster/database.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';
import { statusOn } from '../../src/memory-cluster/status.ts';
import { parseRecord } from '../../src/modules/etcd/restore/restore-record.ts';
import { certificatesIn } from '../../src/platforms/pki/authority.ts';
import { readJournal } from '../../src/runner/journal/read.ts';
import { project } from '../playbook-tests/project.ts';
import { rememberFor } from '../support/memory-cluster/record.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { copyOfPlaybook, fixture, fixturePath } from './releases.ts';

const release = '../later-releases/89a3474f';
const storedJson = (path: string) => JSON.parse(fixture(release, path));
const threeUnits = () => memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16' });

test('the fixtures have the formats journal 6, baseline 3, record of a cluster 7 and restore record 2', () => {
  expect(fixture(release, 'runs/set-options-killed/journal.jsonl')).toMatch(/^\{"journal":6,/);
  expect(storedJson('site/quorate-baseline.json')).toMatchObject({ version: 3 });
  expect(storedJson('stored/status-memory.json')).toMatchObject({ format: 7 });
  expect(storedJson('stored/kube-default.restored.json')).toMatchObject({ format: 2 });
});

test.each(['status-memory.json', 'status-memory-restored.json'])(
  'the stored cluster record %s is read without loss',
  name => {
    const text = fixture(release, `stored/${name}`);
    // A `pastTroubles` of 0 is read as absent.
    const { format: _, ...stored } = JSON.parse(text.replaceAll('"pastTroubles":0,', ''));
    const memory = parseMemory(text);
    // The record has the labels of the properties, which are now read as keys.
    for (const node of memory.lastHealthy.hosts)
      node.traits = node.traits.map(([key, value]) => [describeProperty(key), value]);
    expect(memory).toMatchObject(stored);
  },
);

test('the stored record of a restore is read without loss', () => {
  const { format: _, ...stored } = storedJson('stored/kube-default.restored.json');
  expect(parseRecord(fixture(release, 'stored/kube-default.restored.json'), '')).toMatchObject(stored);
});

test('the identity key is recognized by the record, and no run replaces it', async () => {
  const [stored] = storedJson('stored/identity-key.json').kvs;
  const [key = '', value = ''] = [stored.key, stored.value].map(text => Buffer.from(text, 'base64').toString());
  const withIdentity = async (identity: string): Promise<MemoryCluster> => {
    const cluster = await memoryCluster({ voters: 1 });
    while (leadingServer(cluster).data.database.revision < stored.mod_revision - 1) cluster.write();
    cluster.etcd.write(leadingServer(cluster), old => withKey(old, key, identity));
    for (let i = 0; i < 20; i += 1) cluster.write();
    const { identity: recorded, seen, format } = storedJson('stored/status-memory.json');
    // The in-memory cluster was founded years after the recording, which would be a loss by itself.
    rememberFor(cluster, JSON.stringify({ format, seen: { ...seen, atMs: cluster.clock.now() }, identity: recorded }));
    return cluster;
  };
  const kindsOn = async (cluster: MemoryCluster) => (await statusOn(cluster)).causes.map(({ kind }) => kind);
  expect(await kindsOn(await withIdentity('another'))).toContain('cluster-reset');
  const cluster = await withIdentity(value);
  expect(await kindsOn(cluster)).not.toContain('cluster-reset');
  expect((await runOn(cluster, 'add-member', { node: 'node002', even: true })).outcome).toBe('done');
  expect(leadingServer(cluster).data.database.keys.get(key)?.value).toBe(value);
});

test('a set-options that was killed after the first restart resumes, and restarts only the other members', async () => {
  const cluster = await threeUnits();
  const text = fixture(release, 'runs/set-options-killed/journal.jsonl');
  const lines = text
    .trimEnd()
    .split('\n')
    .map(line => JSON.parse(line));
  const last = lines.findLast(({ type }) => type === 'task-started');
  const [before] = lines.filter(({ type }) => type === 'membership');
  await runOn(cluster, 'move-leader', { to: before.view.members.find(({ leader }) => leader).name });
  const at: AtMoment = moment =>
    'event' in moment && moment.event.type === 'task-started' && moment.event.name === last.name ? 'kill' : undefined;
  const options = { 'snapshot-count': 12345 };
  const killed = await runOn(cluster, copyOfPlaybook(release, 'set-options'), { options }, { at });

  const here = await project({ [`state/runs/${lines[0].run}/journal.jsonl`]: text });
  const { events } = await readJournal(join(here.folder, 'state'), lines[0].run);
  const { error, commands } = await killed.resume({ journal: events });
  expect(error).toBeUndefined();
  expect(commands.filter(command => command.includes('systemctl restart'))).toHaveLength(2);
  expect(cluster.healthyVoters.map(({ host }) => host.etcdFlags.get('snapshot-count'))).toEqual(Array(3).fill('12345'));
});

test('a rotation that the release began is finished with the certificate authority that the release created', async () => {
  const cluster = await threeUnits();
  const folder = '/etc/ssl/etcd/ssl';
  const hosts = readdirSync(fixturePath(release, 'stored/systemd/rotation'));
  for (const host of hosts) {
    const { disk } = cluster.machine(host);
    for (const name of readdirSync(fixturePath(release, `stored/systemd/rotation/${host}`))) {
      const { mode = 0o600, owner = 'root' } = disk.find(`${folder}/${name}`) ?? {};
      disk.writeText(`${folder}/${name}`, fixture(release, `stored/systemd/rotation/${host}/${name}`), mode, owner);
    }
  }
  await cluster.pass(10);
  for (const machine of cluster.nodes.slice(0, 3)) machine.stop();
  for (const machine of cluster.nodes.slice(0, 3)) machine.start();
  await cluster.pass(10);

  expect((await runOn(cluster, 'rotate-authority', { drop_old: true })).error).toBeUndefined();
  const [next] = certificatesIn(fixture(release, 'stored/systemd/rotation/headnode/ca-key.pem.rotation'));
  for (const host of hosts)
    expect(certificatesIn(cluster.machine(host).disk.text(`${folder}/ca.pem`) ?? '').map(String)).toEqual([`${next}`]);
  expect(cluster.healthyVoters).toHaveLength(3);
});

test('the test file that `quorate new playbook` made still passes', async () => {
  const here = await project({});
  await cp(fixturePath(release, 'site'), here.folder, { recursive: true });
  const { exitCode, said } = await here.quorate('test', 'starter.test.yml', '--trial', 'systemd/3');
  expect([exitCode, said]).toEqual([0, expect.stringMatching(/[1-9]\d* passed, 0 failed/)]);
});

/** shipped-tests.sweep.test.ts runs the examples that have not changed since. */
const changedExamples = readdirSync(fixturePath(release, 'playbook-tests')).filter(name => {
  const today = `docs/playbook-tests/${name}`;
  return !existsSync(today) || readFileSync(today, 'utf8') !== fixture(release, `playbook-tests/${name}`);
});

test.each(changedExamples)("the release's example %s still passes", async name => {
  const here = await project({ [name]: fixture(release, `playbook-tests/${name}`) });
  const { exitCode, said } = await here.quorate('test', name, '--trial', 'systemd/3');
  expect([exitCode, said]).toEqual([0, expect.stringMatching(/[1-9]\d* passed, 0 failed/)]);
});
