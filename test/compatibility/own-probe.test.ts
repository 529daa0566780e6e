// `Probe` is an exported type, so a program may build one itself, as the unit test of a custom module does.
import { expect, test } from 'vitest';
import { readEtcd } from '../../src/api.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';
import { etcdStubsOn, NODE1 } from '../support/etcd-stubs.ts';
import { releasedCache } from './released-cache.ts';

test('`readEtcd` takes a probe whose cache is a plain object with only the required fields', async () => {
  const hosts = { node001: { answers: etcdStubsOn('node001', { members: [NODE1] }) } };
  const { host } = scriptedHost({ name: '', params: {}, hosts, groups: { etcd: ['node001'] }, expect: {} });
  const value = { code: 0, stdout: 'green', stderr: '', durationMs: 1 };
  const probe = {
    ...host,
    clusterCache: releasedCache(),
    peer: () => probe,
    read: async command => (command.argv.includes('/app/colour') ? value : await host.read(command)),
  };
  expect(await readEtcd(probe, ['get', '/app/colour'])).toBe('green');
});
