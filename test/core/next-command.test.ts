import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { completeCommands, formatCommand, SITE_INPUTS, STATUS } from '../../src/core/commands/next-command.ts';
import type { RunEvent } from '../../src/core/event.ts';
import { callerOf } from '../../src/io/command-line.ts';
import { withCompleteHints } from '../../src/project/run/complete-hints.ts';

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

test.each([
  ['see: quorate status; then go on', 'see: quorate status -i h; then go on'],
  ['quorate run snapshot, then quorate snapshots.', 'quorate run snapshot -i h, then quorate snapshots -i h.'],
  ['quorate run move-leader', 'quorate run move-leader -i h'],
  ['quorate run add-member -i h -e node=a', 'quorate run add-member -i h -e node=a'],
  ['quorate run site.yml', 'quorate run site.yml'],
  ['quorate run my-plays/site', 'quorate run my-plays/site'],
  ['quorate runs show r1', 'quorate runs show r1'],
])('a command in the hint “%s” gets the inventory option at most once', (hint, completed) => {
  expect(completeCommands(hint, { inventory: 'h' })).toBe(completed);
  expect(completeCommands(completed, { inventory: 'h' })).toBe(completed);
});

test("a guard's advice and a module's hint are completed, and a message is left alone", () => {
  const where = { task: 't', name: 't', module: 'm', host: 'a', on: 'a', within: [] };
  const refusal = { name: 'unseen', reason: 'r', next: 'see: quorate status' };
  const judged: RunEvent = {
    type: 'judged',
    where,
    verdict: {
      kind: 'refused',
      risk: { kind: 'opaque', command: '' },
      reason: 'r',
      next: refusal.next,
      refusals: [refusal],
    },
  };
  const next = 'see: quorate status -i h';
  expect(withCompleteHints(judged, { inventory: 'h' })).toMatchObject({ verdict: { next, refusals: [{ next }] } });

  const error = { code: 'task-failed', message: 'quorate status', hint: refusal.next } as const;
  const ended: RunEvent = { type: 'ended', where, status: 'failed', durationMs: 1, changes: [], result: {}, error };
  expect(withCompleteHints(ended, { inventory: 'h' })).toMatchObject({ error: { ...error, hint: next } });
});

test('no hint in the source spells out a command with options, which would lose the inventory and the cluster', () => {
  const files = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter(name =>
    /^(modules|etcd|platforms|runner|host|facts|diagnosis\/(checks|plan))\/.*\.ts$/.test(name),
  );
  const lines = files.flatMap(name => readFileSync(`src/${name}`, 'utf8').split('\n'));
  // A command in backticks is only mentioned.
  const spelledOut = /^\s*[^\s/*].*[ ']quorate (status|snapshots|run [a-z-]+) -/;
  expect(lines.filter(line => spelledOut.test(line))).toEqual([]);
});
