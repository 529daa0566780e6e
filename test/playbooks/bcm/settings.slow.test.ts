// The settings that BCM keeps in cmsh's mode `etcd`, and the API server that BCM 9 restarts.
import { describe, expect, test } from 'vitest';
import { API_SERVER_UNIT } from '../../../src/memory-cluster/api-server.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said, watch } from '../maintenance/watch.ts';
import { warningsOf } from './site.ts';

const SLOWER = { 'heartbeat-interval': 250, 'election-timeout': 2500 };
const allow = ['restart-all'];

const runningWith = ({ nodes }: MemoryCluster, flag: string): readonly (string | undefined)[] =>
  nodes.filter(({ server }) => server).map(({ runningFlags }) => runningFlags.get(flag));

const roleOptions = ({ bcm }: MemoryCluster) => bcm.state.objects.configurationoverlay[0]?.roles[0]?.values.options;

describe('set-options with the heartbeat and the election timeout', () => {
  test("needs --allow, sets both in cmsh's mode `etcd`, and is idempotent", async () => {
    const cluster = await memoryCluster({ voters: 3 });
    const inputs = { options: { ...SLOWER, 'max-wals': 9 } };
    const refused = await runOn(cluster, 'set-options', inputs);
    expect(said(refused)).toContain('would restart all members at once');
    expect(cluster.bcm.state.commits).toBe(0);

    expect(said(await runOn(cluster, 'set-options', inputs, { allow }))).toBe('');
    expect(cluster.bcm.state.objects.etcd[0]?.values).toMatchObject({ heartbeatinterval: 250, electiontimeout: 2500 });
    expect(roleOptions(cluster)).toEqual(['--max-wals=9']);
    expect(runningWith(cluster, 'election-timeout')).toEqual(['2500', '2500', '2500']);

    const watched = watch(cluster);
    expect(said(await runOn(cluster, 'set-options', inputs, watched))).toBe('');
    expect(watched.starts).toEqual([]);
  });

  test('restores the defaults if the values are null', async () => {
    const cluster = await memoryCluster({ voters: 1 });
    expect(said(await runOn(cluster, 'set-options', { options: SLOWER }))).toBe('');
    const options = { 'heartbeat-interval': null, 'election-timeout': null };
    expect(said(await runOn(cluster, 'set-options', { options }))).toBe('');
    expect(runningWith(cluster, 'heartbeat-interval')).toEqual(['100']);
  });

  test("refuses a value for one that does not fit BCM's value for the other", async () => {
    const cluster = await memoryCluster({ voters: 3 });
    const run = await runOn(cluster, 'set-options', { options: { 'heartbeat-interval': 500 } }, { allow });
    expect(said(run)).toContain('should be at least as 5 times');
    expect(cluster.bcm.state.commits).toBe(0);
  });

  test('changes the role, one member at a time, if that already overrides one of them', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    await cluster.platform.configure(cluster, { 'election-timeout': '3000' });
    await cluster.pass(30);
    const watched = watch(cluster);
    expect(said(await runOn(cluster, 'set-options', { options: SLOWER }, watched))).toBe('');
    expect(roleOptions(cluster)).toEqual(['--heartbeat-interval=250', '--election-timeout=2500']);
    expect(watched.fewestVoters).toBe(2);
  });

  test('is finished by a resume after a kill', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    const at: AtMoment = () => (cluster.bcm.state.commits > 0 ? 'kill' : undefined);
    const killed = await runOn(cluster, 'set-options', { options: SLOWER }, { allow, at });
    expect(killed.outcome).toBe('killed');
    await cluster.pass(30);
    expect(said(await killed.resume({ allow }))).toBe('');
    expect(runningWith(cluster, 'heartbeat-interval')).toEqual(['250', '250', '250']);
  });

  test('rolls both back if a later option fails', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    let hasFailed = false;
    const at: AtMoment = moment => {
      const isTrial = 'event' in moment && moment.event.where.name.includes('into the trial overlay');
      if (isTrial && !hasFailed) cluster.bcm.state.faults.commitLosesChange = true;
      if (isTrial && moment.event.type === 'ended') cluster.bcm.state.faults.commitLosesChange = false;
      hasFailed ||= isTrial;
      return undefined;
    };
    const run = await runOn(cluster, 'set-options', { options: { ...SLOWER, 'max-wals': 9 } }, { allow, at });
    expect(run.outcome).not.toBe('done');
    expect(runningWith(cluster, 'heartbeat-interval')).toEqual(['100', '100', '100']);
  });
});

test("certificates are found at the paths that cmsh's mode `etcd` sets, whatever their suffix", async () => {
  const cluster = await memoryCluster({ voters: 1 });
  const pki = '/etc/kubernetes/pki/default/etcd';
  await cluster.cmsh(
    `etcd; use kube-default; set membercertificate ${pki}/m.crt; set membercertificatekey ${pki}/m.key; commit`,
  );
  await cluster.pass(120);
  expect(runningWith(cluster, 'peer-cert-file')).toEqual([`${pki}/m.crt`]);
  const check = `- hosts: headnode\n  tasks:\n    - { etcd_site: {}, register: site }\n    - assert: { that: "site.certificate_dir == '${pki}'" }\n`;
  expect(said(await runOn(cluster, check))).toBe('');
  expect(said(await runOn(cluster, 'preflight'))).toBe('');
  expect(said(await runOn(cluster, 'add-member', { node: 'node002', even: true }))).toBe('');

  cluster.machine('node001').disk.remove(`${pki}/m.key`);
  expect(said(await runOn(cluster, 'preflight'))).toContain(`${pki}/m.key`);
});

describe.each([
  ['add-member', { node: 'node004', even: true }],
  ['restore-member', { node: 'node003' }],
])('the API server that BCM 9 restarts during %s', (playbook, inputs) => {
  async function prepared(): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ voters: 3 });
    if (playbook === 'restore-member') await runOn(cluster, 'backup-member', inputs);
    return cluster;
  }

  test('is announced in the plan', async () => {
    const run = await runOn(await prepared(), playbook, inputs, { allow: ['voters-down'] });
    expect(said(run)).toBe('');
    expect(warningsOf(run)).toContain('BCM also restarts the API server of Kubernetes on headnode');
  });

  test('fails the run if it does not come back', async () => {
    const cluster = await prepared();
    const head = cluster.machine('headnode');
    const pid = head.pids.get(API_SERVER_UNIT);
    const at: AtMoment = () => {
      if (head.pids.get(API_SERVER_UNIT) !== pid) head.stop(API_SERVER_UNIT);
      return undefined;
    };
    const run = await runOn(cluster, playbook, inputs, { allow: ['voters-down'], at });
    expect(said(run)).toContain('the API server on headnode has not come back');
  });
});
