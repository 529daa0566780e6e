import { expect, test } from 'vitest';
import { headNode, nodeNames } from '../../src/lab/names.ts';
import { releases } from '../../src/lab/releases.ts';
import { drawnTraits, firstMembers, lacksEtcd, readSite } from '../../src/lab/site/traits.ts';

const bcm9 = releases['9'];
const bcm11 = releases['11'];

test('--site accepts traits in any order, and in addition to a seed', () => {
  expect(readSite('rhel7,head-member,rhel7', bcm9)).toEqual(['head-member', 'rhel7']);
  expect(new Set(readSite('7,rhel7', bcm9))).toEqual(new Set([...readSite('7', bcm9), 'rhel7']));
});

test('the first ten seeds give ten sites, with and without each trait', () => {
  const sites = Array.from({ length: 10 }, (_, index) => readSite(`${index + 1}`, bcm11).join());
  expect(new Set(sites).size).toBe(10);
  for (const trait of drawnTraits)
    expect(new Set(sites.map(site => site.includes(trait))), trait).toEqual(new Set([true, false]));
});

test.each([
  ['rhel5', /"rhel5" is neither a seed nor a trait of a site: head-member, /],
  ['', /"" is neither/],
  ['constructor', /is neither/],
  ['edited-api-server', /needs --bcm 10 or 11/],
  ['no-module', '--site no-module needs BCM 10 or 11'],
  ['removal-restarts,removal-restarts-late', 'answer the same question'],
])('--site %j is refused', (text, message) => expect(() => readSite(text, bcm9)).toThrow(message));

test('with the trait head-member, the head node replaces the first node as a member', () => {
  expect(firstMembers(['head-member'], nodeNames(4), 3)).toEqual(['headnode', 'node002', 'node003']);
});

test('the trait bare-node leaves etcd uninstalled on the last node, unless that node is a member', () => {
  const hosts = [headNode, ...nodeNames(3)];
  const bare = (members: readonly string[]) =>
    hosts.filter(host => lacksEtcd({ site: ['bare-node'], hosts, members }, host)).map(({ name }) => name);
  expect(bare(['node001'])).toEqual(['node003']);
  expect(bare(['node001', 'node002', 'node003'])).toEqual([]);
});
