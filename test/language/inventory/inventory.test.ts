import { describe, expect, test } from 'vitest';
import type { Inventory } from '../../../src/core/inventory.ts';
import { inventoryFromDevices } from '../../../src/language/inventory/devices.ts';
import { readInventory } from '../../../src/language/inventory/inventory.ts';
import { mergeVars } from '../../../src/language/inventory/merge-vars.ts';
import { Findings } from '../../../src/language/syntax/findings.ts';
import { validators } from '../../support/playbook-world.ts';

function read(text: string): Inventory {
  const { value, diagnostics } = readInventory({ name: 'hosts.yml', text }, validators.inventory);
  expect(diagnostics).toEqual([]);
  if (!value) throw new Error('no inventory');
  return value;
}

const groupsOf = ({ groups }: Inventory) =>
  Object.fromEntries([...groups].map(([name, hosts]) => [name, hosts.join(' ')]));

test('an inventory accepts numeric names after other names', () => {
  const inventory = read('etcd:\n  hosts: { node001: , 2: }\n  vars: { racks: { spare: a, 1: b } }\n');
  expect(groupsOf(inventory)).toMatchObject({ etcd: 'node001 2' });
});

describe('an inventory file', () => {
  const inventory = read(`
all:
  vars: { site: north, rack: none }
  hosts:
    headnode: { connection: local }
  children:
    members:
      vars: { rack: a, role: member }
      children:
        etcd:
    spare:
      hosts: { node004: }
etcd:
  vars: { role: voter, ports: [2379, 2380] }
  hosts:
    node[001:002]:
    node003: { address: 10.141.0.3, user: root, port: 2222, vars: { rack: b } }
more:
  hosts:
    node003: { vars: { disk: sda } }
empty:
`);

  test('yields groups that include the hosts of their child groups, level by level', () => {
    expect(groupsOf(inventory)).toEqual({
      all: 'headnode node004 node003 node001 node002',
      members: 'node001 node002 node003',
      spare: 'node004',
      etcd: 'node001 node002 node003',
      more: 'node003',
      empty: '',
      ungrouped: 'headnode',
    });
    expect(inventory.origin).toBe('hosts.yml');
  });

  test('yields hosts with the vars of their groups, and the closest group takes precedence', () => {
    expect(inventory.hosts.get('node003')).toEqual({
      name: 'node003',
      connection: 'ssh',
      address: '10.141.0.3',
      user: 'root',
      port: 2222,
      vars: { site: 'north', rack: 'b', role: 'voter', ports: [2379, 2380], disk: 'sda' },
    });
    expect(inventory.hosts.get('node001')?.vars).toMatchObject({ rack: 'a', role: 'voter' });
    expect(inventory.hosts.get('headnode')).toMatchObject({
      connection: 'local',
      address: 'headnode',
      vars: { rack: 'none' },
    });
  });
});

test("a child group overrides its parent's vars even if it is written first", () => {
  const { hosts } = read(
    'inner: { hosts: { a: }, vars: { x: 1 } }\nouter: { vars: { x: 2, y: 2 }, children: { inner: } }\n',
  );
  expect(hosts.get('a')?.vars).toEqual({ x: 1, y: 2 });
});

test('the inventory from BCM has groups for the head node, the categories and the nodes with the etcd role', () => {
  const written = inventoryFromDevices(
    [
      { name: 'headnode', ip: '10.141.255.254', category: '', kind: 'head' },
      { name: 'node001', ip: '10.141.0.1', category: 'default', kind: 'node' },
      { name: 'node002', ip: '', category: 'gpu', kind: 'node' },
    ],
    {
      members: new Map([
        ['node001', 'only'],
        ['gone', 'only'],
      ]),
      clusters: [],
    },
    { origin: 'cmsh on headnode', local: 'headnode.cm.cluster' },
  );
  const inventory = mergeVars(written, [], new Findings());
  expect(groupsOf(inventory)).toEqual({
    default: 'node001',
    gpu: 'node002',
    all: 'headnode node001 node002',
    headnode: 'headnode',
    passive_headnode: '',
    etcd: 'node001',
  });
  expect([...inventory.hosts.values()].map(h => `${h.name} ${h.connection} ${h.address}`)).toEqual([
    'headnode local 10.141.255.254',
    'node001 ssh 10.141.0.1',
    'node002 ssh node002',
  ]);
});

test.each([
  [100, []],
  [101, ['the group `g0` is nested more than 100 groups deep, or belongs to itself']],
  [4900, ['the group `g0` is nested more than 100 groups deep, or belongs to itself']],
])('a chain of %i groups is read up to the limit', (length, messages) => {
  const links = Array.from({ length: length - 1 }, (_, index) => `[g${index + 1}:children]\ng${index}\n`);
  const source = { name: 'hosts', text: `[g0]\nnode001\n${links.join('')}` };
  expect(readInventory(source, validators.inventory).diagnostics.map(({ message }) => message)).toEqual(messages);
});
