import { expect, test } from 'vitest';
import {
  bridgeNamespace,
  checkCheckpointName,
  checkLabName,
  hostNamespace,
  machineName,
  nodeNames,
  readNodes,
} from '../../src/lab/names.ts';

test('nodes are numbered as in BCM', () => {
  expect(nodeNames(7).map(node => `${node.name} ${node.ip}`)).toEqual([
    'node001 10.141.0.1',
    'node002 10.141.0.2',
    'node003 10.141.0.3',
    'node004 10.141.0.4',
    'node005 10.141.0.5',
    'node006 10.141.0.6',
    'node007 10.141.0.7',
  ]);
  expect(nodeNames(0)).toEqual([]);
});

test.each([
  ['2', ['node001 10.141.0.1', 'node002 10.141.0.2']],
  ['etcd-a=10.141.7.20,gpu-rack2-17', ['etcd-a 10.141.7.20', 'gpu-rack2-17 10.141.0.2']],
])('--nodes %s is parsed into names and addresses', (text, nodes) => {
  expect(readNodes(text).map(({ name, ip }) => `${name} ${ip}`)).toEqual(nodes);
});

test.each([
  ['0', /1 to 7 can be had/],
  ['8', /1 to 7 can be had/],
  ['a,a', /two hosts cannot both be a/],
  ['a=10.141.0.2,b', /two hosts cannot both be 10.141.0.2/],
  ['headnode', /two hosts cannot both be headnode/],
  ['a=10.1.2.3', /must lie in 10.141/],
  ['a=10.141.0.256', /must lie in 10.141/],
  ['../a', /cannot be the name of a node/],
  ['a.b', /cannot be the name of a node/],
  ['a,', /"" cannot be the name of a node/],
])('--nodes %s is refused', (text, why) => {
  expect(() => readNodes(text)).toThrow(why);
});

test.each(['default', 'a', '0-b', 'x'.repeat(20)])('"%s" may be the name of a practice cluster', name => {
  expect(checkLabName(name)).toBe(name);
});

test.each(['', 'A', 'a.b', 'a/b', '../x', 'a b', 'x'.repeat(21)])(
  '"%s" may not be the name of a practice cluster',
  name => {
    expect(() => checkLabName(name)).toThrow('cannot be the name of a practice cluster');
  },
);

test.each(['', '.', '..', '.hidden', 'a/b', 'a b'])('"%s" may not be the name of a checkpoint', name => {
  expect(() => checkCheckpointName(name)).toThrow('cannot be the name of a checkpoint');
});

test('the namespaces and machines of labs with similar names have distinct prefixes', () => {
  const names = (lab: string) => [bridgeNamespace(lab), hostNamespace(lab, 'node001'), machineName(lab, 'node001')];
  const prefix = bridgeNamespace('a').replace('bridge', '');
  for (const name of names('a')) expect(name.startsWith(prefix)).toBe(true);
  for (const name of [...names('a-node001'), ...names('aa')]) expect(name.startsWith(prefix)).toBe(false);
});
