import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { readInventory } from '../../../src/language/inventory/inventory.ts';
import { selectHosts } from '../../../src/language/runtime/hosts/host-patterns.ts';
import { validators } from '../../support/playbook-world.ts';

// scripts/record-inventories.ts recorded the hosts that ansible-core selects. quorate keeps the inventory's order,
// whereas Ansible orders hosts by the depth of their groups, so an index into `all` selects different hosts.
const recorded = JSON.parse(await readFile('test/cases/host-patterns.json', 'utf8'));
const selected: Readonly<Record<string, readonly string[]>> = recorded.selected;
const name = `test/cases/inventories/${recorded.inventory}/hosts`;
const { value: inventory } = readInventory({ name, text: await readFile(name, 'utf8') }, validators.inventory);

test.each(Object.keys(selected))('the host pattern %s selects the same hosts as in Ansible', pattern => {
  if (!inventory) throw new Error('no inventory');
  const { hosts, unmatched } = selectHosts([pattern], inventory);
  expect([...hosts].toSorted()).toEqual([...(selected[pattern] ?? [])].toSorted());
  expect(unmatched).toEqual([]);
});
