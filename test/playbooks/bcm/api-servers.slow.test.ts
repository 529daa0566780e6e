// The API servers of Kubernetes that served before a change of members must serve after it.

import { describe, expect, test } from 'vitest';
import { renderPlannedChanges } from '../../../src/cli/output/planned-changes.ts';
import { MANIFEST } from '../../../src/host/scripts/find-api-server.ts';
import type { Trait } from '../../../src/lab/site/traits.ts';
import { API_SERVER_UNIT, etcdServersOn, installApiServer } from '../../../src/memory-cluster/api-server.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { failed } from '../../../src/memory-cluster/commands/program.ts';
import { parseApiServer, urlOf } from '../../../src/platforms/kubernetes/api-server.ts';
import { type MemoryRun, type ProcessOptions, runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';

const THREE = ['node001', 'node002', 'node003'];

const stacked = (...traits: Trait[]) =>
  memoryCluster({ voters: 3, bcm: '11', site: ['stacked-control-plane', ...traits] });

const reinstall = (cluster: MemoryCluster, node: string, options: ProcessOptions = {}, way = 'learner') =>
  runOn(cluster, 'replace-online-member', { node, way, boot: cluster.machine(node).bootId }, options);

const readyHosts = (cluster: MemoryCluster) =>
  cluster.machines.filter(machine => cluster.isApiServerReadyOn(machine)).map(({ name }) => name);

const planOf = ({ events }: MemoryRun) =>
  renderPlannedChanges(events.find(event => event.type === 'planned-changes')?.steps ?? [], {
    isBrief: true,
    columns: 999,
  });

const adviceOf = ({ events }: MemoryRun) => JSON.stringify(events.at(-1).advice);

const findingsOf = async (cluster: MemoryCluster) =>
  (await statusOn(cluster)).causes.filter(({ kind }) => kind.startsWith('api-server'));

const urlsOf = (...numbers: number[]) => numbers.map(number => `https://10.141.0.${number}:2379`);

function withLoginOn(hosts: readonly string[], cluster: MemoryCluster): MemoryCluster {
  const { platform } = cluster;
  const turnAway = () => failed(22, 'curl: (22) The requested URL returned error: 401');
  const findCommand = (argv, machine) =>
    hosts.includes(machine.name) && argv.at(-1).endsWith('/readyz') ? turnAway : platform.findCommand?.(argv, machine);
  return Object.assign(cluster, { platform: { ...platform, findCommand } });
}

test.each([
  ['--advertise-address=10.0.0.9 --bind-address=10.0.0.1', 'https://10.0.0.1:6443'],
  ['--bind-address=0.0.0.0 --profiling --advertise-address 10.0.0.9\n--secure-port\n6444', 'https://10.0.0.9:6444'],
])('an API server with %j is asked at %s', (options, url) => {
  expect(urlOf(parseApiServer(`LoadState=loaded\n${options}\n`))).toBe(url);
});

describe('the reinstallation of a node of the control plane', () => {
  test('is announced with the API server and the other roles, and succeeds if BCM sets them up again', async () => {
    const cluster = await stacked('rejoins-control-plane');
    const run = await reinstall(cluster, 'node003');
    expect(planOf(run)).toMatch(/wipes the API server of Kubernetes on node003.*relies on node001, node002.*: Kubelet/);
    expect(run.outcome, run.error?.message).toBe('done');
    expect(readyHosts(cluster)).toEqual(THREE);
    expect(await findingsOf(cluster)).toEqual([]);
  });

  test.each(['learner', 'rsync'])(
    'with way=%s fails while the API server is gone, and so does its resume',
    async way => {
      const cluster = await stacked();
      const { disk } = cluster.machine('node003');
      const manifest = disk.text(MANIFEST);
      const run = await reinstall(cluster, 'node003', { allow: ['voters-down'] }, way);
      expect(run.error).toMatchObject({
        code: 'api-server-lost',
        hint: expect.stringContaining('reinstall no other node'),
      });
      expect(cluster.healthyVoters).toHaveLength(3);
      const resumed = await run.resume();
      expect(resumed.error?.code).toBe('api-server-lost');
      disk.writeText(MANIFEST, manifest);
      expect((await resumed.resume()).outcome).toBe('done');
    },
  );

  test('is refused if the API servers want a login, because none is known to be ready', async () => {
    const run = await reinstall(withLoginOn(THREE, await stacked()), 'node003');
    expect([run.outcome, run.error?.message]).toEqual(['refused', expect.stringContaining('last-api-server')]);
  });

  test('fails if the only API server that requires a login does not come back', async () => {
    const run = await reinstall(withLoginOn(['node003'], await stacked()), 'node003');
    expect(run.error?.code).toBe('api-server-lost');
  });

  test('is refused before any change for the last ready API server, unless that is allowed', async () => {
    const cluster = await stacked('rejoins-control-plane');
    cluster.hungApiServerPid = cluster.machine('node001').pids.get(API_SERVER_UNIT);
    cluster.machine('node002').disk.remove(MANIFEST);
    const refused = await reinstall(cluster, 'node003');
    expect(refused.outcome).toBe('refused');
    expect(adviceOf(refused)).toContain('--allow last-api-server');
    expect(refused.events.filter(({ type }) => type === 'changing')).toEqual([]);
    const allowed = await reinstall(cluster, 'node003', { allow: ['last-api-server'] });
    expect(allowed.outcome, allowed.error?.message).toBe('done');
  });

  test('is refused if no API server can be asked whether it is ready', async () => {
    const cluster = await stacked();
    for (const node of cluster.nodes) node.lacks.add('curl');
    expect(adviceOf(await reinstall(cluster, 'node003'))).toContain('--allow last-api-server');
  });
});

describe.each([
  { platform: 'bcm' },
  { platform: 'systemd', apiServer: true },
  { platform: 'kubeadm' },
  { platform: 'kubeadm', externalEtcd: true },
] as const)("a removal by a user's playbook on %j", options => {
  const REMOVE = '{ etcdctl_member: { name: node003, state: absent } }';
  const play = (...tasks: string[]) => `- { hosts: node001, lowers_fault_tolerance: true, tasks: [${tasks}] }\n`;
  const hang = (cluster: MemoryCluster) => {
    cluster.hungApiServerPid = cluster.apiHost?.pids.get(API_SERVER_UNIT);
  };

  test('fails if an API server hangs from then on', async () => {
    const cluster = await memoryCluster({ voters: 3, ...options });
    cluster.etcd.onSettled = () => cluster.healthyVoters.length < 3 && hang(cluster);
    const { error } = await runOn(cluster, play(REMOVE));
    expect(error?.message).toBe(
      `all tasks are done, but the API server of Kubernetes on ${cluster.apiHost?.name} is not ready, unlike before the run`,
    );
  });

  test('succeeds if that API server hung before', async () => {
    const cluster = await memoryCluster({ voters: 3, ...options });
    hang(cluster);
    expect((await runOn(cluster, play(REMOVE))).outcome).toBe('done');
  });

  test('succeeds if the playbook stops that API server', async () => {
    const cluster = await memoryCluster({ voters: 3, ...options });
    const stop = `{ api_server: { state: stopped }, delegate_to: ${cluster.apiHost?.name} }`;
    expect((await runOn(cluster, play(REMOVE, stop))).outcome).toBe('done');
    expect(cluster.isApiServerReady).toBe(false);
  });
});

describe("status and an API server's list of members", () => {
  test.each([[[1, 2]], [[1, 2, 4]], [[1, 2, 3, 4]]])(
    'under BCM 11, the list %j is reported and then updated',
    async listed => {
      const cluster = await stacked();
      const node = cluster.machine('node002');
      node.disk.writeText(MANIFEST, node.disk.text(MANIFEST).replace(urlsOf(1, 2, 3).join(), urlsOf(...listed).join()));
      await cluster.pass(5);
      expect((await statusOn(cluster)).plan.map(({ command }) => command)).toContain('quorate run update-api-servers');
      expect((await runOn(cluster, 'update-api-servers')).outcome).toBe('done');
      expect(etcdServersOn(node)).toEqual(urlsOf(1, 2, 3));
      expect(await findingsOf(cluster)).toEqual([]);
    },
  );

  test('the list is not reported while a voter lacks its role, from which BCM builds the list', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    await cluster.platform.retire(cluster, cluster.machine('node003'));
    await cluster.pass(60);
    cluster.machine('node003').start();
    await cluster.pass(60);
    expect([cluster.healthyVoters.length, etcdServersOn(cluster.apiHost)]).toEqual([3, urlsOf(1, 2)]);
    expect(await findingsOf(cluster)).toEqual([]);
  });

  test('under systemd, a former member is reported, but a list of only some voters is not', async () => {
    const cluster = await memoryCluster({ voters: 3, platform: 'systemd', apiServer: true });
    installApiServer(cluster.apiHost, urlsOf(1));
    expect(await findingsOf(cluster)).toEqual([]);
    installApiServer(cluster.apiHost, urlsOf(1, 2, 4));
    expect(await findingsOf(cluster)).toMatchObject([{ kind: 'api-server-outdated' }]);
  });
});
