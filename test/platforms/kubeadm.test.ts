import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { STOPPED_ETCD_MANIFEST } from '../../src/host/scripts/static-pod.ts';
import { extraArgsOf, withExtraArgs } from '../../src/platforms/kubeadm/extra-args.ts';
import { withFlags } from '../../src/platforms/kubeadm/manifest.ts';
import { hostSettingsOf, parsePodState } from '../../src/platforms/kubeadm/read-pod.ts';
import { whyUnsupported } from '../../src/platforms/registry.ts';
import { clusterConfiguration, FLAGS, manifest, podOutput } from '../support/kubeadm-node.ts';

function settingsIn(output: string) {
  const state = parsePodState(output);
  if (!state) throw new Error('the output is cut off');
  return hostSettingsOf(state);
}

test('the data directory is that of the volume on the host', () => {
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
])('the state is %s', (state, node) => {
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
