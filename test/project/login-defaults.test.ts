import { expect, test } from 'vitest';
import { withLoginDefaults } from '../../src/project/conventions.ts';

const hosts = [
  { name: 'kv1', address: 'kv1', connection: 'ssh', vars: {} },
  { name: 'kv2', address: 'kv2', connection: 'ssh', vars: { ansible_become: false }, user: 'root' },
  { name: 'localhost', address: 'localhost', connection: 'local', vars: {} },
];
const inventory = { origin: 'a test', hosts: new Map(hosts.map(host => [host.name, host])), groups: new Map() };

test('the login options of status apply to the hosts that do not say otherwise', () => {
  const io = { conventions: { settings: { remote_user: 'admin', become: 'true' } } };
  const [kv1, kv2, here] = withLoginDefaults(io, inventory).hosts.values();
  expect([kv1?.user, kv2?.user]).toEqual(['admin', 'root']);
  expect([kv1?.becomesRoot, kv2?.becomesRoot, here?.becomesRoot]).toEqual([true, undefined, undefined]);
});
