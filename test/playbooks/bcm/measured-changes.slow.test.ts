// After a task that may have changed BCM, the run asks BCM what it has done, judges that, and waits for CMDaemon.
import { describe, expect, test } from 'vitest';
import { recordedEnding } from '../../../src/cli/output/ending/ending.ts';
import { runCmsh } from '../../../src/memory-cluster/commands/cmsh.ts';
import { commandToPutBack } from '../../../src/platforms/bcm/configuration/put-back.ts';
import { CMDAEMON_DELAYS_S, servingHosts } from '../../support/memory-cluster/lasting-success.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said, watch } from '../maintenance/watch.ts';
import {
  cmsh,
  HIDDEN_CALLS,
  MEMBERS,
  OVERLAY,
  playOf,
  putBack,
  ROLE,
  SNAPSHOT,
  siteWithGpuNodes,
} from './own-commands.ts';

const NOTE = { copy: { dest: '/etc/went-on', content: 'yes' } };
const LEAVE = `${OVERLAY}; removefrom nodes node002 node003; commit`;
const GOOD_OPTION = `${ROLE}; append options --snapshot-count=4000; commit`;

const countsOf = cluster => MEMBERS.map(name => cluster.machine(name).etcdFlags.get('snapshot-count'));
const readsOfBcm = ({ commands }) => commands.filter(command => /cmsh -n -Q/.test(command)).length;

/** The objects that decide where and how etcd runs. An empty value is the same as none. */
function configurationOf({ bcm }) {
  const { configurationoverlay, device, category, etcd } = bcm.state.objects;
  const objects = [configurationoverlay.filter(({ name }) => name === 'kube-default-etcd'), device, category, etcd];
  const sorted = (_, value) => (Array.isArray(value) && typeof value[0] === 'string' ? value.toSorted() : value);
  const isEmpty = (key, value) => key === 'status' || value === '' || value?.length === 0;
  return JSON.parse(JSON.stringify(objects, (key, value) => (isEmpty(key, value) ? undefined : sorted(key, value))));
}

const HARMFUL = [
  ['two members leave their overlay', LEAVE, 'quorum-lost'],
  ['the overlay is disabled', `${OVERLAY}; set priority -1; commit`, 'quorum-lost'],
  ['the overlay is removed', 'configurationoverlay; remove kube-default-etcd; commit', 'quorum-lost'],
  ['the role is unassigned', `${OVERLAY}; roles; unassign etcd::host; commit`, 'quorum-lost'],
  ['an option is mistyped', `${ROLE}; append options --snapshot-cuont=4000; commit`, 'cannot-start'],
  ['the members get another data directory', `${ROLE}; set spool /data/etcd; commit`, 'quorum-lost'],
  [
    'the heartbeat outgrows the election timeout',
    'etcd; use kube-default; set heartbeatinterval 900; commit',
    'cannot-start',
  ],
  [
    'the category of the members is reinstalled at each boot',
    'category; use default; set installmode FULL; commit',
    'quorum-lost',
  ],
  [
    'two members are to be reinstalled',
    'device; foreach -n node001,node002 (set nextinstallmode FULL); commit',
    'quorum-lost',
  ],
  [
    'a node gets the role without being a member',
    'device; use node004; roles; assign etcd::host; set etcdcluster kube-default; commit',
    'new-cluster',
  ],
];

describe.each(Object.entries(HIDDEN_CALLS))('%s', (_, call) => {
  test.each(HARMFUL)('by which %s is refused, and the printed command puts it back', async (_, script, risk) => {
    const cluster = await siteWithGpuNodes(30);
    await cluster.cmsh('etcd; use kube-default; set heartbeatinterval 100; commit');
    const before = configurationOf(cluster);
    const run = await runOn(cluster, playOf([SNAPSHOT, call(cluster, script)]));
    expect([run.outcome, run.error.message]).toEqual(['refused', expect.stringMatching(`“Change BCM” has .*${risk}`)]);
    await putBack(cluster, run);
    expect(configurationOf(cluster)).toEqual(before);
    await cluster.pass(120);
    expect(servingHosts(cluster)).toEqual(MEMBERS);
    expect(said(await run.resume())).toBe('');
  });

  test.each(CMDAEMON_DELAYS_S)('with a good option ends when the members have it, after %i s', async delay => {
    const cluster = await siteWithGpuNodes(delay);
    expect(said(await runOn(cluster, playOf([SNAPSHOT, call(cluster, GOOD_OPTION)])))).toBe('');
    expect([servingHosts(cluster), countsOf(cluster)]).toEqual([MEMBERS, ['4000', '4000', '4000']]);
  });

  test.each(CMDAEMON_DELAYS_S)(
    'that restarts all members needs a snapshot, also if BCM acts after %i s',
    async delay => {
      const cluster = await siteWithGpuNodes(delay);
      expect(said(await runOn(cluster, playOf([call(cluster, GOOD_OPTION)])))).toContain('(no-snapshot)');
    },
  );

  test.each(CMDAEMON_DELAYS_S)('may take one member away only if the play says so, after %i s', async delay => {
    const script = `${OVERLAY}; removefrom nodes node003; commit`;
    const [cluster, declared] = [await siteWithGpuNodes(delay), await siteWithGpuNodes(delay)];
    expect((await runOn(cluster, playOf([call(cluster, script)]))).error.code).toBe('fault-tolerance-lost');
    expect(said(await runOn(declared, playOf([call(declared, script)], { lowers_fault_tolerance: true })))).toBe('');
    expect(servingHosts(declared)).toEqual(['node001', 'node002']);
  });

  test('that leaves etcd alone costs no wait', async () => {
    const cluster = await siteWithGpuNodes();
    const startMs = cluster.clock.now();
    const run = await runOn(cluster, playOf([call(cluster, 'category; use gpu; set installmode FULL; commit')]));
    expect([said(run), run.events.filter(({ type }) => type === 'warning')]).toEqual(['', []]);
    expect(cluster.clock.now() - startMs).toBeLessThan(5000);
  });

  test('is still judged if the run is killed right after it', async () => {
    const cluster = await siteWithGpuNodes(30);
    const task = call(cluster, 'category; use default; set installmode FULL; commit');
    const at = ({ job }) => (job?.argv.some(word => word.endsWith('.txt')) ? 'kill' : undefined);
    const killed = await runOn(cluster, playOf([task, NOTE]), {}, { at });
    expect(said(await killed.resume({ decide: async () => 'done' }))).toContain('(quorum-lost)');
    expect(cluster.machine('headnode').disk.find('/etc/went-on')).toBeUndefined();
  });

  test('is accepted with --allow', async () => {
    const cluster = await siteWithGpuNodes();
    const task = call(cluster, 'category; use default; set installmode FULL; commit');
    expect(said(await runOn(cluster, playOf([task]), {}, { allow: ['quorum-lost'] }))).toBe('');
  });
});

describe('all of the role and of the mode etcd is compared', () => {
  const inFile = HIDDEN_CALLS['a file for cmsh'];

  test.each([
    `${ROLE}; set listenpeerurls https://127.0.0.1:2380; commit`,
    `${ROLE}; set snapshotcount 10000; commit`,
    `${ROLE}; set debug yes; commit`,
    'etcd; use kube-default; set membercertificatekey /etc/other.key; commit',
  ])('`%s` counts as a restart of all members, and can be put back', async script => {
    const cluster = await siteWithGpuNodes(30);
    const shown = async () => (await runCmsh(cluster.bcm, [], `${ROLE}; show; etcd; use kube-default; show`)).stdout;
    const before = await shown();
    const run = await runOn(cluster, playOf([inFile(cluster, script)]));
    expect(said(run)).toMatch(/changed etcd's settings on node001, node002, node003.*\(no-snapshot\)/);
    expect(recordedEnding(run.events).cluster.view.quorumStatus.healthy).toBe(3);
    await putBack(cluster, run);
    expect(await shown()).toBe(before);
  });

  test('a role that was unassigned comes back with the ports of the site', async () => {
    const cluster = await siteWithGpuNodes(30, { site: ['other-ports'] });
    const before = configurationOf(cluster);
    await putBack(
      cluster,
      await runOn(cluster, playOf([inFile(cluster, `${OVERLAY}; roles; unassign etcd::host; commit`)])),
    );
    expect(configurationOf(cluster)).toEqual(before);
  });

  test('a revision means nothing to etcd', async () => {
    const cluster = await siteWithGpuNodes(30);
    expect(said(await runOn(cluster, playOf([inFile(cluster, `${ROLE}; set revision 2; commit`)])))).toBe('');
  });

  test.each([
    ['an abbreviated text', { listenpeerurls: ['https://0.0.0.0:2380'], authority: ['<2KiB>'] }],
    ['a reading without the ports', { spool: ['/var/lib/etcd'] }],
  ])('no command assigns a role again from %s', (_, values) => {
    const role = { from: 'overlay', name: 'etcd', isRole: true };
    const having = object => ({ nodes: [], categories: {}, objects: [object] });
    expect(commandToPutBack(having({ ...role, values }), having(role))).toBeUndefined();
  });
});

test('a call of cmsh stops the run before its next task, and a resume does not get past it', async () => {
  const cluster = await siteWithGpuNodes(30);
  const run = await runOn(cluster, playOf([HIDDEN_CALLS['a file for cmsh'](cluster, LEAVE), NOTE]));
  expect([run.outcome, (await run.resume()).outcome]).toEqual(['refused', 'refused']);
  expect(cluster.machine('headnode').disk.find('/etc/went-on')).toBeUndefined();
});

test('a change of category that takes the role away is refused, and can be put back', async () => {
  const cluster = await siteWithGpuNodes(30);
  await cluster.cmsh(`${OVERLAY}; set categories default; clear nodes; commit`);
  const run = await runOn(cluster, playOf([cmsh('device; foreach -n node002,node003 (set category gpu); commit')]));
  expect(said(run)).toMatch(/has taken etcd's role from node002, node003.*\(quorum-lost\)/);
  await putBack(cluster, run);
  await cluster.pass(120);
  expect(servingHosts(cluster)).toEqual(MEMBERS);
});

test('many scripts on the head node share one reading before them and one at the end', async () => {
  const readsWith = async (count: number) => {
    const cluster = await siteWithGpuNodes();
    const task = HIDDEN_CALLS['a script on the head node'](cluster, 'device; list');
    return readsOfBcm(await runOn(cluster, playOf(Array(count).fill(task))));
  };
  expect(await readsWith(10)).toBe(await readsWith(1));
});

test("quorate's own modules are not blamed on a script before them", async () => {
  const cluster = await siteWithGpuNodes();
  const script = HIDDEN_CALLS['a script on the head node'](cluster, 'device; list');
  const full = node => ({ cmsh_device: { node, next_install_mode: 'FULL' } });
  expect(said(await runOn(cluster, playOf([script, full('node001'), full('node002'), script])))).toBe('');
});

test('a run says so if BCM cannot be asked', async () => {
  const cluster = await siteWithGpuNodes();
  cluster.bcm.state.faults.notConnected = true;
  const task = { ...HIDDEN_CALLS['a script on the head node'](cluster, 'device; list'), failed_when: false };
  const { events } = await runOn(cluster, playOf([task]));
  expect(events).toContainEqual(
    expect.objectContaining({ type: 'warning', message: expect.stringContaining('could not be checked') }),
  );
});

describe('cmsh_overlay', () => {
  const setOptions = options => ({
    cmsh_overlay: { overlays: [{ name: 'kube-default-etcd', roles: [{ name: 'Etcd::Host', options }] }] },
  });

  test.each([
    ['--snapshot-cuont=4000', 'did you mean snapshot-count?'],
    ['--snapshot-count=many', 'many'],
    ['snapshot-count=4000', 'write it as --snapshot-count=4000'],
    ['--heartbeat-interval=900', 'would not start with these options'],
  ])('refuses the option %s before any change', async (option, advice) => {
    const run = await runOn(await siteWithGpuNodes(), playOf([SNAPSHOT, setOptions([option])]));
    expect([run.outcome, run.events.filter(({ type }) => type === 'changing')]).toEqual(['refused', []]);
    expect(said(run)).toContain('(cannot-start)');
    expect(said(run)).toContain(advice);
  });

  test.each(CMDAEMON_DELAYS_S)('goes on only when the members have a new option, after %i s', async delay => {
    const cluster = await siteWithGpuNodes(delay);
    let counts = [];
    const at = ({ event }) => {
      if (event?.type === 'changing' && event.where.module === 'copy') counts = countsOf(cluster);
    };
    expect(
      said(await runOn(cluster, playOf([SNAPSHOT, setOptions(['--snapshot-count=4000']), NOTE]), {}, { at })),
    ).toBe('');
    expect(counts).toEqual(['4000', '4000', '4000']);
  });

  test('succeeds without a restart if the members run with that value anyway', async () => {
    const cluster = await siteWithGpuNodes();
    cluster.bcm.state.faults.slowdown = 0;
    expect(
      said(await runOn(cluster, playOf([SNAPSHOT, setOptions([`--snapshot-count=${countsOf(cluster)[0]}`])]))),
    ).toBe('');
  });

  test('stops the run if BCM never restarts the members', async () => {
    const cluster = await siteWithGpuNodes();
    cluster.bcm.state.faults.slowdown = 0;
    const seen = watch(cluster);
    const run = await runOn(cluster, playOf([SNAPSHOT, setOptions(['--snapshot-count=4000'])]), {}, { at: seen.at });
    expect([said(run), seen.starts]).toEqual([expect.stringContaining('(restart-pending)'), []]);
  });
});
