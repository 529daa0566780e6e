import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { newClusterCache } from '../../src/core/survey/cluster-cache.ts';
import { FIND_IMAGE_PROGRAM, READ_STATIC_POD, STOPPED_ETCD_MANIFEST } from '../../src/host/scripts/static-pod.ts';
import { extraArgsOf, withExtraArgs } from '../../src/platforms/kubeadm/extra-args.ts';
import { withFlags } from '../../src/platforms/kubeadm/manifest.ts';
import { kubeadm } from '../../src/platforms/kubeadm/platform.ts';
import { imagePrograms } from '../../src/platforms/kubeadm/programs.ts';
import { hostSettingsOf, parsePodState } from '../../src/platforms/kubeadm/read-pod.ts';
import { whyUnsupported } from '../../src/platforms/registry.ts';
import { clusterConfiguration, FLAGS, manifest, podOutput } from '../support/kubeadm-node.ts';

function settingsIn(output: string) {
  const state = parsePodState(output);
  if (!state) throw new Error('the output is cut off');
  return hostSettingsOf(state);
}

test("under kubeadm, the data directory is the host path of the pod's volume", () => {
  const { running, nextStart } = settingsIn(podOutput({ pid: 9, text: manifest('/var/lib/etcd-restored') }));
  expect([running?.dataDir, nextStart?.walDir]).toEqual([
    '/var/lib/etcd-restored',
    '/var/lib/etcd-restored/member/wal',
  ]);
});

test.each([
  ['active', { pid: 9 }],
  ['activating', {}],
  ['deactivating', { pid: 9, path: STOPPED_ETCD_MANIFEST }],
  ['inactive', { path: STOPPED_ETCD_MANIFEST }],
])("the state of etcd's static pod is read as %s", (state, node) => {
  expect(settingsIn(podOutput(node)).unit.state).toBe(state);
});

test('output that is cut off is not taken for a host without etcd', () => {
  expect(parsePodState(podOutput().replace('== end\n', ''))).toBeUndefined();
});

test('flags are replaced, removed and added without touching another line', () => {
  const text = manifest(undefined, [...FLAGS, '--max-wals', '"3"', '--log-level=debug', '--max-snapshots=2']);
  const edited = withFlags({ path: 'etcd.yaml', text }, { 'max-wals': '9', 'log-level': null, metrics: 'basic' });
  expect(edited).toBe(manifest(undefined, [...FLAGS, '--max-wals=9', '--max-snapshots=2', '--metrics=basic']));
});

test.each([
  ['v1beta4', [{ name: 'max-wals', value: '9' }]],
  ['v1beta3', { 'max-wals': '9' }],
])('extraArgs have the form of %s', (version, extraArgs) => {
  const stored = withExtraArgs(clusterConfiguration().replace('v1beta4', version), { 'max-wals': '9' });
  expect(parse(stored).etcd.local).toEqual({ dataDir: '/var/lib/etcd', extraArgs });
  expect(extraArgsOf(parse(withExtraArgs(stored, { 'max-wals': null })))).toEqual(new Map());
});

test('an update of etcd is refused with the commands of kubeadm', () => {
  expect(whyUnsupported('update-etcd', 'kubeadm')).toContain('kubeadm upgrade apply');
});

test('a manifest is parsed again only if its text or its path has changed', () => {
  const podOf = node => parsePodState(podOutput(node))?.pod;
  const pod = podOf({});
  expect(podOf({ pid: 9 })).toBe(pod);
  expect(podOf({ path: STOPPED_ETCD_MANIFEST })?.launch.words[0]?.file).toBe(STOPPED_ETCD_MANIFEST);
  expect(podOf({ text: manifest('/data') })?.mounts.map(({ onHost }) => onHost)).toContain('/data');
});

/** A node with a stopped member, which counts how often its pod is read and its image is searched. */
function stoppedNode({ check = false } = {}) {
  const node = { pod: { path: STOPPED_ETCD_MANIFEST }, layer: '/layers/1', reads: 0, searches: 0 };
  const memos = new Map();
  const answer = argv => {
    if (argv[0] === 'test') return { code: argv[2].startsWith(node.layer) ? 0 : 1, stdout: '' };
    if (argv[2] === READ_STATIC_POD) node.reads += 1;
    if (argv[2] !== FIND_IMAGE_PROGRAM) return { code: 0, stdout: podOutput(node.pod) };
    node.searches += 1;
    return { code: 0, stdout: `${node.layer}/${argv[4]}\n` };
  };
  const probe = {
    name: 'node001',
    readPolicy: check ? 'dry-run' : 'recent',
    clock: { now: () => 0 },
    clusterCache: newClusterCache(),
    memo: (key, compute) => memos.get(key) ?? memos.set(key, compute()).get(key),
    read: async ({ argv }) => answer(argv),
  };
  return { node, probe };
}

test('the tasks of a dry run share the settings of a node, and real tasks do not', async () => {
  const [dry, real] = [stoppedNode({ check: true }), stoppedNode()];
  for (const { probe } of [dry, dry, real, real]) await kubeadm.readSettings(probe);
  expect([dry.node.reads, real.node.reads]).toEqual([1, 2]);
});

test('the image of a stopped member is searched for etcdctl again only if the file is gone', async () => {
  const { node, probe } = stoppedNode();
  await imagePrograms.find(probe, 'etcdctl');
  expect([await imagePrograms.find(probe, 'etcdctl'), node.searches]).toEqual(['/layers/1/etcdctl', 1]);
  node.layer = '/layers/2';
  expect([await imagePrograms.find(probe, 'etcdctl'), node.searches]).toEqual(['/layers/2/etcdctl', 2]);
});

test.each([
  ['another image', 'etcdctl', { text: manifest().replace(/image: .*/, 'image: other/etcd:3.6.0') }],
  ['a member that has started', 'etcdctl', { pid: 9 }],
  ['etcd itself', 'etcd', {}],
])('the image is searched for etcdctl again for %s', async (_, name, pod) => {
  const { node, probe } = stoppedNode();
  await imagePrograms.find(probe, name);
  node.pod = { ...node.pod, ...pod };
  await imagePrograms.find(probe, name);
  expect(node.searches).toBe(2);
});
