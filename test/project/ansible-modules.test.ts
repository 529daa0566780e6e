import { expect, test } from 'vitest';
import type { Module } from '../../src/core/module.ts';
import { command } from '../../src/modules/commands/command.ts';
import { installCommand } from '../../src/project/ansible/install.ts';
import { foldersAround, withAnsibleModules } from '../../src/project/ansible/modules.ts';
import { ioIn } from '../support/lint-command.ts';

const { io } = ioIn('/nowhere');

const own: Module = { ...command, name: 'apt' };

test.each([
  ['a module of ansible-core', 'lineinfile', true],
  ['a module of a collection', 'community.general.ini_file', true],
  ['a module of a collection that nobody knows', 'acme.tools.frobnicate', true],
  ['a misspelt module', 'membr', false],
  ['a keyword', 'with_items', false],
  ['a module that changes the inventory', 'add_host', false],
  ['a module that is a step', 'include_role', false],
])('quorate decides whether the module %s is run through Ansible: %s', async (_, name, isFound) => {
  const found = await withAnsibleModules(io, async () => undefined)(name, 'a.yml');
  expect(found && 'name' in found ? found.name : undefined).toBe(isFound ? name : undefined);
});

test.each([
  ['site.yml', [], ['/a', '/']],
  ['plays/site.yml', [], ['/a/plays', '/a']],
  ['roles/web/tasks/main.yml', [], ['/a/roles/web/tasks', '/a/roles/web', '/a']],
  ['site.yml', ['/shared/tools', 'web'], ['/a', '/', '/shared/tools', '/a/web']],
])('modules for %s with the roles %j are in `library/` of %j', (playbook, roles, folders) => {
  expect(foldersAround({ cwd: '/a' }, playbook, roles)).toEqual(folders);
});

test('a custom module takes precedence over an Ansible module of the same name', async () => {
  expect(await withAnsibleModules(io, async () => own)('apt', 'a.yml')).toBe(own);
});

test.each([
  ['ID=debian\n', 'apt install ansible-core'],
  ['ID="rocky"\nID_LIKE="rhel centos fedora"\n', 'dnf install ansible-core'],
  ['ID="sles"\nID_LIKE="suse"\n', 'zypper install ansible-core'],
  ['', 'pip install ansible-core'],
])('on the system %j, the command to install Ansible is %s', (release, command) => {
  expect(installCommand(release)).toBe(command);
});
