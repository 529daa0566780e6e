import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

test.each([
  ['etcd[0]', 'node001'],
  ['etcd:!etcd[0]', 'node002 node003'],
  ['etcd[1:2]', 'node002 node003'],
  ['node00[3:4]:!etc*', 'node004'],
  ['!node002:~node00[12]', 'node001'],
  ['node003,node001', 'node003 node001'],
])('the lookup inventory_hostnames takes %s as `hosts:` does', async (pattern, hosts) => {
  const task = `debug: { msg: "{{ query('inventory_hostnames', '${pattern}') | join(' ') }}" }`;
  const { events } = await runOn(await memoryCluster({ voters: 3 }), `- hosts: headnode\n  tasks: [${task}]\n`);
  expect(events.findLast(event => event.type === 'ended').text).toBe(hosts);
});
