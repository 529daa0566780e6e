// Resolves inputs that name nodes to the value that tasks get, or to an error.
import { describe, expect, test } from 'vitest';
import type { Json } from '../../../src/core/value.ts';
import { validators } from '../../../src/generated/validators.js';
import { analyzePlaybook } from '../../../src/language/analysis/analyze-playbook.ts';
import { type Inputs, inputsOf, withNodeNames } from '../../../src/language/analysis/inputs.ts';
import { readInventories } from '../../../src/language/inventory/inventory.ts';

const hosts = `
[headnode]
headnode
[etcd]
node001 ansible_host=10.141.0.1
node002 ansible_host=10.141.0.2
node003 ansible_host=10.141.0.3
[others]
db1.example.org
web.east.example.org
web.west.example.org
twin1 ansible_host=10.0.0.7
twin2 ansible_host=10.0.0.7
gpu1 ansible_host=gpu1.site-a.example.org
`;
const playbook = `
- hosts: all
  params:
    nodes: { type: nodes, default: [] }
    node: { type: node, default: node001 }
    optional: { type: node, default: "" }
    lost: { type: nodes, unlisted: true, default: [] }
  tasks: []
`;
const { value: inventory } = readInventories([{ name: 'hosts.ini', text: hosts }], validators.inventory, []);
const read = await analyzePlaybook('site.yml', { readFile: () => playbook, modules: new Map(), validators });
const plays = read.value?.plays ?? [];

const typed = (values: Record<string, Json>): Inputs => ({ source: { name: '-e', text: '' }, values });

/** The value, or the error with its hint. */
function meaning(name: string, given: Json, more: Partial<Inputs> = {}): Json | undefined {
  const params = plays.flatMap(play => play.params);
  const { values, diagnostics } = inputsOf({ params }, { ...typed({ [name]: given }), ...more }, inventory);
  const [error] = diagnostics;
  return error ? `${error.message} → ${error.hint}` : values.get(name);
}

const THREE = ['node001', 'node002', 'node003'];

describe('a list of nodes', () => {
  test.each<Json>([
    'node001,node002,node003',
    'node001..node003',
    'node001 .. 003',
    'NODE001..node003',
    'node001.cm.cluster..node003.cm.cluster',
    'node00[1-3]',
    'node00[1\u20133]',
    'node00[1, 2-3]',
    'node[001:003]',
    'node00{1..3}',
    'node001 node002\tnode003\n',
    'node001,\u00a0node002; node003,',
    '[node001,node002,node003]',
    '["node001", \'node00[2-3]\']',
    'NODE001,Node002,node003',
    'node00[1-3].cm.cluster',
    '10.141.0.1,10.141.0.2,10.141.0.3',
    '10.141.0.[1-3]',
    ['NODE001', 'node002..node003'],
  ])('%j resolves to the three nodes', given => {
    expect(meaning('nodes', given)).toEqual(THREE);
  });

  test.each([
    'node1,node2,node3',
    'node[1-3]',
    'node001-node003',
    'node001-003',
    'n1,n2,n3',
    'node001...node003',
    'node001,002,003',
    'node001.node002.node003',
    'ndoe001,node002,nod003',
    'root@node001,node002:2379,https://10.141.0.3:2379',
    'etcd',
  ])('%j gets an error that shows the correct spelling', given => {
    expect(meaning('nodes', given)).toMatch(/ → did you mean -e nodes=node001,node002,node003\?$/);
  });

  test.each([
    ['node001,node009', 'has node009, which is not in the inventory (hosts.ini)'],
    ['gpu1.site-b.example.org', 'has gpu1.site-b.example.org, which is not in the inventory (hosts.ini)'],
    ['node003..node001', 'has "node003..node001", which is neither a node\'s name nor a range of them'],
    ['node001 - node003', 'has "-", which is neither a node\'s name nor a range of them'],
    ['node00[1-3', 'has "node00[1-3", which is neither a node\'s name nor a range of them'],
    ['$(reboot)', 'has "$(reboot)", which is neither a node\'s name nor a range of them'],
  ])('%j is an error with an example', (given, fault) => {
    expect(meaning('nodes', given)).toBe(
      `the input \`nodes\` ${fault} → quorate inventory lists the nodes; for example -e nodes=node001,node002,node003`,
    );
  });
});

test.each<[string, Json, Json | RegExp]>([
  ['node', 'DB1', 'db1.example.org'],
  ['node', 'gpu1.site-a.example.org', 'gpu1'],
  ['node', 'web', /"web", which can mean web.east.example.org or web.west.example.org/],
  ['node', '10.0.0.7', /which can mean twin1 or twin2/],
  ['node', 'node00[2-3]', /takes one node, and has 2: node002, node003 → for example -e node=node002$/],
  ['node', '', /takes one node, and has none/],
  ['optional', '', ''],
  ['lost', 'NODE002,gone[1-2]', ['node002', 'gone1', 'gone2']],
  ['lost', 'https://10.141.0.9:2380', ['https://10.141.0.9:2380']],
  ['lost', '-rf', /neither a node's name/],
])('the input %s=%s is resolved to node names, or gets a clear error', (name, given, expected) => {
  expect(meaning(name, given)).toEqual(expected instanceof RegExp ? expect.stringMatching(expected) : expected);
});

test('node inputs are journaled as names, which stay valid after a node has left the inventory', () => {
  const kept = withNodeNames(plays, typed({ nodes: '10.141.0.[1-3]', lost: ['NODE001'], node: 'node9' }), inventory);
  expect(kept.values).toEqual({ nodes: THREE.join(','), lost: ['node001'], node: 'node9' });
  expect(meaning('node', 'node009', { isRecorded: true })).toBe('node009');
});
