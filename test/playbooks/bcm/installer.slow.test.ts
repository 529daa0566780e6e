// A node in BCM's installer answers ssh, but with another root.
import { describe, expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { bringBack } from '../../../src/memory-cluster/events.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { said } from '../maintenance/watch.ts';

const NODE = 'node003';
const RESET = `{ command: "cmsh -c 'device; use ${NODE}; reboot'", delegate_to: headnode }`;
const NEEDS_OWN_ROOT = '{ command: test -e /cm/local/apps/etcd/current/bin/etcd }';

const slowSite = (): Promise<MemoryCluster> => memoryCluster({ voters: 3, site: ['slow-installer'] });
const playOn = (host: string, ...tasks: string[]): string =>
  `- hosts: ${host}\n  gather_facts: false\n  tasks: [${tasks.join(', ')}]\n`;

async function shutDown(cluster: MemoryCluster): Promise<MemoryCluster> {
  expect(said(await runOn(cluster, 'shut-down-member', { node: NODE }))).toBe('');
  await cluster.pass(60);
  return cluster;
}

async function bootIn(mode: string): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3 });
  await cluster.cmsh(`device; use ${NODE}; set datanode yes; set nextinstallmode ${mode}; commit; reboot`);
  await cluster.pass(120);
  return cluster;
}

/** Types the first command that `status` offers for its first cause, and returns the kind of that cause. */
async function typeFirstChoice(cluster: MemoryCluster): Promise<string> {
  const [{ kind, hintParts }] = (await statusOn(cluster)).causes;
  const [command] = hintParts.flatMap(({ commands = [] }) => commands);
  await cluster.cmsh(/cmsh -c '(.*)'/.exec(command)[1]);
  await cluster.pass(120);
  return kind;
}

describe('the next task runs on the node itself, not in its installer', () => {
  test.each([
    ['reboot of a member', NODE, ['{ reboot: {} }']],
    ['reboot of another node', 'node004', ['{ reboot: {} }']],
    ['wait_for_connection', NODE, [RESET, '{ wait_for_connection: { delay: 30 } }']],
  ])('after %s', async (_, host, tasks) => {
    expect(said(await runOn(await slowSite(), playOn(host, ...tasks, NEEDS_OWN_ROOT)))).toBe('');
  });

  test('if the node is closed, so that BCM does not say when it is up', async () => {
    const cluster = await slowSite();
    await cluster.cmsh('device; close -n node004');
    const tasks = ['{ command: systemctl reboot, ignore_unreachable: true }', '{ wait_for_connection: { delay: 30 } }'];
    expect(said(await runOn(cluster, playOn('node004', ...tasks, NEEDS_OWN_ROOT)))).toBe('');
  });
});

test('a reboot that ends in the installer fails, and says where the node is', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  await cluster.cmsh('device; use node004; set nextinstallmode MAIN; commit');
  const run = await runOn(cluster, playOn('node004', '{ reboot: { reboot_timeout: 60 } }'));
  expect(run.error.message).toContain('maintenance mode');
});

describe('start-member', () => {
  test.each([
    ['was shut down', (cluster: MemoryCluster) => shutDown(cluster).then(() => bringBack(cluster, NODE))],
    ['was rebooted', (cluster: MemoryCluster) => cluster.cmsh(`device; use ${NODE}; reboot`)],
  ])('waits for a node that %s and is in its installer', async (_, boot) => {
    const cluster = await slowSite();
    await boot(cluster);
    await cluster.pass(20);
    expect(cluster.machine(NODE).installer).toBeDefined();
    expect(said(await runOn(cluster, 'start-member', { node: NODE }))).toBe('');
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  test('switches a closed node on', async () => {
    const cluster = await shutDown(await memoryCluster({ voters: 3 }));
    await cluster.cmsh(`device; close -n ${NODE}`);
    expect(said(await runOn(cluster, 'start-member', { node: NODE }))).toBe('');
  });

  test('waits for a person at a site without power control, outside any change', async () => {
    const cluster = await shutDown(await memoryCluster({ voters: 3, site: ['no-power-control'] }));
    cluster.clock.after(300_000, () => bringBack(cluster, NODE));
    const run = await runOn(cluster, 'start-member', { node: NODE });
    expect(said(run)).toBe('');
    const waits = run.events.filter(event => JSON.stringify(event).includes(`waiting for you to switch ${NODE} on`));
    expect(new Set(waits.map(({ where }) => where.module))).toEqual(new Set(['wait_for_node']));
  });

  test('stops if BCM asks to confirm a FULL install, and its advice brings the member back', async () => {
    const cluster = await shutDown(await memoryCluster({ voters: 3 }));
    await cluster.cmsh(`device; use ${NODE}; set datanode yes; set nextinstallmode FULL; commit`);
    const { error, events } = await runOn(cluster, 'start-member', { node: NODE });
    expect(error.message).toContain('confirm');
    expect(error.hint).toContain(`quorate run replace-failed-member -e node=${NODE}`);
    expect(events.at(-1).durationMs).toBeLessThan(120_000);

    const early = await runOn(cluster, 'replace-failed-member', { node: NODE });
    expect([early.error.message, early.events.filter(({ type }) => type === 'changing')]).toEqual([
      expect.stringContaining('installer'),
      [],
    ]);
    await cluster.cmsh(/cmsh -c '([^']*--confirm)'/.exec(error.hint)[1]);
    await cluster.pass(120);
    expect(said(await runOn(cluster, 'replace-failed-member', { node: NODE }))).toBe('');
  });
});

test.each([
  ['remove-member', {}],
  ['replace-failed-member', { replacement: 'node004' }],
])('%s treats a node in maintenance mode like one that does not answer', async (playbook, inputs) => {
  const cluster = await bootIn('MAIN');
  expect(said(await runOn(cluster, playbook, { node: NODE, ...inputs }))).toBe('');
  await cluster.cmsh(`device; use ${NODE}; power reset`);
  await cluster.pass(120);
  expect(cluster.machine(NODE).server).toBeUndefined();
});

describe('status', () => {
  test('leads from the question of the installer to a member that has kept its disk', async () => {
    const cluster = await bootIn('FULL');
    const { database } = cluster.machine(NODE).data;
    expect(await typeFirstChoice(cluster)).toBe('installer-waits');
    expect(cluster.machine(NODE).data.database).toEqual(database);
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  test.each(['MAIN', 'FULL'])('leads out of the maintenance mode after a boot in the mode %s', async mode => {
    const cluster = await bootIn(mode);
    await cluster.cmsh(`device; installerinteractions -w -n ${NODE} --deny`);
    await cluster.pass(60);
    expect(await typeFirstChoice(cluster)).toBe('installation-failed');
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  test('does not ask for a confirmation that was given', async () => {
    const cluster = await bootIn('FULL');
    await cluster.cmsh(`device; installerinteractions -w -n ${NODE} --confirm`);
    await cluster.pass(2);
    expect((await statusOn(cluster)).causes[0].kind).toBe('node-starting');
  });
});

describe('a reboot that would clear a block device', () => {
  const CLEAR = `device; use ${NODE}; set blockdevicesclearedonnextboot /dev/sda; commit`;

  test('is refused, with a command that helps', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    await cluster.cmsh(CLEAR);
    const { error } = await runOn(cluster, playOn(NODE, '{ reboot: {} }'));
    expect(error.message).toContain('/dev/sda');
    await cluster.cmsh(/cmsh -c '([^']*)'/.exec(error.hint)[1]);
    expect(said(await runOn(cluster, playOn(NODE, '{ reboot: {} }')))).toBe('');
  });

  test.each([
    ['the same command', [`{ command: "cmsh -c '${CLEAR.replace(NODE, 'node002')}; reboot; use ${NODE}; reboot'" }`]],
    ['a task before', [`{ command: "cmsh -c '${CLEAR}'" }`, `{ reboot: {}, delegate_to: ${NODE} }`]],
  ])('wipes nothing if %s sets the property', async (_, tasks) => {
    const cluster = await memoryCluster({ voters: 3 });
    const run = await runOn(cluster, playOn('headnode', ...tasks));
    await cluster.pass(120);
    expect(run.error).toBeDefined();
    expect(cluster.healthyVoters).toHaveLength(3);
  });
});
