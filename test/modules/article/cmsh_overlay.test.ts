import { describe, expect, test } from 'vitest';
import type { Host } from '../../../src/core/host.ts';
import { clusterState } from '../../../src/memory-cluster/platforms/bcm-state.ts';
import { memoryStore } from '../../../src/memory-cluster/platforms/bcm-store.ts';
import { cmshOverlay } from '../../../src/modules/cmsh_overlay/cmsh_overlay.ts';
import { bcmCluster } from '../../../src/platforms/bcm/cluster.ts';
import { cases } from '../../cases/modules/cmsh_overlay.ts';
import { cmshHost } from '../../support/cmsh-host.ts';
import { type ModuleRun, testRuns } from './memory-run.ts';
import { assignOnDevice, DEFAULT, type OverlayCase, overlayCases } from './overlay-cases.ts';
import { testParameters } from './parameters.ts';
import { withDefaults } from './scripted.ts';

function headNodeOf({ prepare, hidesDevices, assumed, ...scene }: Omit<OverlayCase, 'name' | 'params' | 'expect'>) {
  const site = clusterState(['node001', 'node002']);
  prepare?.(site);
  const { host, recording, scripts } = cmshHost(memoryStore(site), assumed, scene);
  const read: Host['read'] = async command =>
    hidesDevices && command.input?.includes('device\n')
      ? { code: 1, stdout: '', stderr: 'Permission denied', durationMs: 1 }
      : await host.read(command);
  return { host: { ...host, read }, recording, scripts };
}

/** Returns the fields of `actual` that `wanted` has, so that a comparison ignores the others. */
function fieldsLike(actual: unknown, wanted: unknown): unknown {
  const isPlain = (value: unknown): value is Record<string, unknown> => value?.constructor === Object;
  if (Array.isArray(actual) && Array.isArray(wanted)) return actual.map((item, at) => fieldsLike(item, wanted[at]));
  if (!isPlain(actual) || !isPlain(wanted) || Object.keys(wanted).length === 0) return actual;
  return Object.fromEntries(
    Object.keys(wanted).map(key => [key, key === 'roleOptions' ? actual[key] : fieldsLike(actual[key], wanted[key])]),
  );
}

async function playOverlayCase(scene: OverlayCase): Promise<void> {
  const { changes, effects, risks, byHand, isOnlyForEtcd, runs = [], result, failure } = scene.expect;
  const { host, recording, scripts } = headNodeOf(scene);
  const params = withDefaults(cmshOverlay, scene.params);
  if (failure) {
    const [message, hint] = [failure.message, failure.hint].map(pattern => expect.stringMatching(pattern));
    return await expect(cmshOverlay.observe(host, params)).rejects.toMatchObject({ code: failure.code, message, hint });
  }

  const first = await cmshOverlay.observe(host, params);
  expect(first.kind).toBe(typeof changes === 'string' ? changes : 'differs');
  if (result) expect(first.result).toStrictEqual(result);
  if (first.kind !== 'differs') return;

  const { state, foreseen } = first;
  const { started = [], stopped = [], restarted = [] } = effects ?? {};
  const place = { host: host.name, cluster: host.cluster, etcdHosts: [], unknown: [] };
  if (changes) expect(first.changes).toEqual(changes);
  if (effects)
    expect(foreseen).toMatchObject({ started_nodes: started, stopped_nodes: stopped, restarted_nodes: restarted });
  if (risks) expect(fieldsLike(cmshOverlay.risks(params, state), risks)).toEqual(risks);
  if (byHand) expect(cmshOverlay.byHand(params, place, state)).toEqual(byHand);
  if (isOnlyForEtcd !== undefined) expect(cmshOverlay.writes(params, state)).toEqual(isOnlyForEtcd ? [] : undefined);
  if (scene.assumed || scene.isNotApplied) return;

  scripts.length = 0;
  const returned = await cmshOverlay.apply(host, params, state);
  expect(scripts).toEqual(runs.length > 0 ? [] : [`${returned.commands.join('\n')}\n`]);
  const after = await cmshOverlay.observe(host, params, state);
  expect(recording.runs).toEqual(runs);
  expect(after.kind).toBe('same');
  expect({ ...after.result, ...returned }).toStrictEqual(foreseen);
}

for (const scene of overlayCases) test(scene.name, () => playOverlayCase(scene));

test('a dry run assumes that a change which it cannot work out may do more than configure etcd', () => {
  expect(cmshOverlay.writes({})).toBeUndefined();
});

describe('if a node loses the role, a restart is possible', () => {
  test.each([
    ['for the nodes of its own cluster', ['node001', 'node002'], ['node001']],
    ['for no node that the inventory has in another cluster', ['node002'], undefined],
  ])('%s', async (_, inOtherCluster, hosts) => {
    const { host } = headNodeOf({ groups: { etcd: ['node001', 'node002'], etcd_events: inOtherCluster } });
    const clusters = [host.cluster, { ...bcmCluster('events'), group: 'etcd_events' }];
    const params = withDefaults(cmshOverlay, { overlays: [{ name: DEFAULT, nodes_absent: ['node002'] }] });
    const { state } = await cmshOverlay.observe({ ...host, clusters }, params);
    expect(cmshOverlay.risks(params, state)[0].mayRestart?.hosts).toEqual(hosts);
  });
});

const runs: readonly ModuleRun[] = [
  {
    name: 'restarts a member with the options of a new overlay, which replaces its own role',
    async prepare(cluster) {
      await cluster.bcm.update(site => assignOnDevice(site, 'node003') > 0);
      await cluster.pass(60);
    },
    params: {
      overlays: [
        { name: DEFAULT, nodes_present: ['node001'], nodes_absent: ['node003'] },
        {
          name: 'large',
          clone_from: DEFAULT,
          priority: 510,
          all_head_nodes: false,
          categories: [],
          nodes: ['node003'],
          roles: [{ name: 'etcd::host', options: ['--max-wals=9'] }],
        },
        { name: 'obsolete', state: 'absent' },
      ],
      unassign_from: ['node003'],
      etcd_role: 'etcd::host',
      cmsh: '/cm/local/apps/cmd/bin/cmsh',
    },
    async verify({ cluster, task }) {
      expect(task).toMatchObject({ status: 'changed', result: { restarted_nodes: ['node003'] } });
      await cluster.pass(60);
      expect(cluster.machine('node003').runningFlags.get('max-wals')).toBe('9');
    },
  },
  {
    name: 'starts a member that BCM has given up on, if its overlay is as requested',
    async prepare(cluster) {
      const machine = cluster.machine('node003');
      await cluster.bcm.update(({ faults }) => Object.assign(faults, { givesUp: true }).givesUp);
      machine.stop();
      machine.exited('no space left on device');
      await cluster.pass(10);
    },
    params: {
      overlays: [{ name: DEFAULT, roles: [{ name: 'Etcd::Host', options_present: [], options_absent: ['--debug'] }] }],
      started: ['node003'],
    },
    verify({ cluster, task }) {
      expect(task?.changes).toEqual([{ what: 'etcd on node003', before: 'failed', after: 'started' }]);
      expect(cluster.healthyVoters).toHaveLength(3);
    },
  },
  {
    name: 'fails after half a minute if BCM accepts a commit and loses it',
    cluster: { voters: 1 },
    prepare: cluster =>
      cluster.bcm.update(({ faults }) => Object.assign(faults, { commitLosesChange: true }).commitLosesChange),
    params: { overlays: [{ name: DEFAULT, priority: 510 }] },
    verify({ task }) {
      expect(task?.error?.code).toBe('not-settled');
      expect(task?.durationMs).toBeGreaterThanOrEqual(30_000);
    },
  },
];

testRuns(cmshOverlay, runs);
testParameters(cmshOverlay, { cases: [...cases, ...overlayCases], runs, notInManualCommands: [] });
