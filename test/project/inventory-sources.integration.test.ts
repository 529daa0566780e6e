import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadInventory } from '../../src/project/inventory/hosts.ts';
import { ioIn } from '../support/lint-command.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-inventories-'));
  await chmod(folder, 0o700);
  await mkdir(join(folder, 'all/group_vars'), { recursive: true });
  await writeFile(join(folder, 'one.ini'), '[web]\nnode001 port=1\n');
  await writeFile(
    join(folder, 'two.yml'),
    'all:\n  children:\n    web:\n      hosts: { node002: { rack: b }, node001: { rack: a } }\n',
  );
  await writeFile(join(folder, 'all/a.ini'), '[db]\nnode003\n');
  await writeFile(join(folder, 'all/b.ini'), '[db]\nnode004\n');
  await writeFile(join(folder, 'all/notes.md'), 'no inventory\n');
  await writeFile(join(folder, 'all/group_vars/db.yml'), 'port: 5432\n');
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const hostsOf = async (given: string) => {
  const { value, diagnostics } = await loadInventory(ioIn(folder).io, given);
  if (!value) return diagnostics.map(({ message }) => message);
  return [...value.hosts.values()].map(({ name, vars }) => `${name} ${JSON.stringify(vars)}`);
};

test.each([
  ['node001,', ['node001 {}']],
  ['node001,node002', ['node001 {}', 'node002 {}']],
  ['one.ini', ['node001 {"port":1}']],
  ['one.ini,two.yml', ['node001 {"port":1,"rack":"a"}', 'node002 {"rack":"b"}']],
  ['all', ['node003 {"port":5432}', 'node004 {"port":5432}']],
  ['one.ini,node009', ['node001 {"port":1}', 'node009 {}']],
  ['one.ini,three.yml', ['there is no inventory three.yml that can be read']],
  ['node001', ['there is no inventory node001 that can be read']],
])('-i %s yields the expected hosts', async (given, hosts) => expect(await hostsOf(given)).toEqual(hosts));
