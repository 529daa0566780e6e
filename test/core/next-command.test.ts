import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { formatCommand, SITE_INPUTS, STATUS } from '../../src/core/commands/next-command.ts';
import { callerOf } from '../../src/io/command-line.ts';

const caller = {
  ...callerOf({ inventory: 'my hosts.ini', user: 'admin', become: true, vaultId: ['prod@prompt'] }),
  cluster: { name: 'events', isDefault: false },
};
const HOSTS = "-i 'my hosts.ini' --user admin --become --vault-id prod@prompt";

test("a suggested `quorate run` includes the caller's inventory, login and cluster", () => {
  const inputs = { nodes: ['a', 'b'], lost: [], snapshot: '/my backups/db', despite_quorum: false, keep: 0 };
  expect(formatCommand({ playbook: 'restore-cluster', inputs, allow: ['unseen'] }, caller)).toBe(
    `quorate run restore-cluster ${HOSTS} -e nodes=a,b -e 'snapshot=/my backups/db' -e keep=0 -e etcd_cluster=events --allow unseen`,
  );
});

test('a suggested `quorate status` names the cluster with its own option, unless it is the default one', () => {
  expect(formatCommand(STATUS, caller)).toBe(`quorate status ${HOSTS} --etcd-cluster events`);
  expect(formatCommand({ ...STATUS, site: { etcd_cluster: '' } }, caller)).toBe(`quorate status ${HOSTS}`);
});

test('a suggested playbook is passed only the site inputs that it accepts', () => {
  const site = { overlay: 'o', learners_overlay: 'l', spool: '/s' };
  expect(formatCommand({ playbook: 'restore-member', site }, {})).toBe(
    'quorate run restore-member -e overlay=o -e spool=/s',
  );
  expect(formatCommand({ playbook: 'defragment', site }, {})).toBe('quorate run defragment');
});

const shipped = readdirSync('playbooks').filter(name => name.endsWith('.yml'));
const taking = (input: string): readonly string[] =>
  shipped
    .filter(name => parse(readFileSync(`playbooks/${name}`, 'utf8'))[0].common_params.includes(input))
    .map(name => name.replace('.yml', ''));

test.each(Object.entries(SITE_INPUTS))(
  'the table of site inputs lists the playbooks that accept %s',
  (input, playbooks) => {
    expect(playbooks.toSorted()).toEqual(taking(input).toSorted());
  },
);

test('every shipped playbook takes the name of the cluster', () => {
  expect(taking('etcd_cluster')).toHaveLength(shipped.length);
});

test('no shipped playbook writes a command into a message itself', () => {
  const files = readdirSync('playbooks', { recursive: true, encoding: 'utf8' }).filter(name => name.endsWith('.yml'));
  const lines = files.flatMap(name => readFileSync(`playbooks/${name}`, 'utf8').split('\n'));
  expect(lines.filter(line => /^\s*[^#\s].*quorate (run|status|snapshots)\b/.test(line))).toEqual([]);
});

test('no hint in the source spells out a command, which would lose the inventory and the cluster', () => {
  const files = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter(name =>
    /^(modules|etcd|platforms|runner|host|facts|diagnosis\/(checks|plan))\/.*\.ts$/.test(name),
  );
  const lines = files.flatMap(name => readFileSync(`src/${name}`, 'utf8').split('\n'));
  // A command in backticks is only mentioned, and so is `status` in its own findings.
  const spelledOut = /^\s*[^\s/*].*((?<!# Written by): |')quorate (status|snapshots|run [a-z-]+)\b/;
  expect(lines.filter(line => spelledOut.test(line))).toEqual([]);
});
