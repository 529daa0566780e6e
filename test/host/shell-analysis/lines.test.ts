import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Effect } from '../../../src/host/shell-analysis/effects.ts';
import { type CommandLine, readCommandLine } from '../../../src/host/shell-analysis/read-command-line.ts';
import { splitWords } from '../../../src/modules/commands/command-words.ts';

const sections = readFileSync(new URL('lines.txt', import.meta.url), 'utf8')
  .split(/^## /m)
  .slice(1);

/** Each line of a section has the expected result and the command. */
function linesOf(section: string): readonly (readonly [wanted: string, command: string])[] {
  return [...section.matchAll(/^(\S.*?) {2,}(\S.*)$/gm)].map(([, wanted = '', command = '']) => [wanted, command]);
}

function wordsOf(command: string): readonly string[] {
  if (command.startsWith('$ ')) return ['/bin/sh', '-c', command.slice(2).replaceAll('\\n', '\n')];
  const split = splitWords(command);
  return 'words' in split ? split.words : [];
}

function selectionText(selection): string {
  const { kind, names, name, source, parts, of, without } = selection;
  if (kind === 'names') return names.join();
  if (kind === 'etcd-role') return source ? `role-from:${source.name}` : 'role';
  if (parts) return `(${parts.map(selectionText).join(kind === 'union' ? '|' : '&')})`;
  if (kind === 'rest-of-overlay') return `besides-${without}`;
  if (without) return `(${selectionText(of)}-${selectionText(without)})`;
  return `${kind}:${name}`;
}

function hostsText({ known, names, selection }): string {
  if (selection && !known) return selectionText(selection);
  return `${known ? '' : '?'}${names.filter(name => !name.includes(' ')).join()}`;
}

function effectText(effect: Effect): string {
  if (effect.kind === 'leadership') return `lead(${effect.to})`;
  if (effect.kind === 'membership') return `${effect.change}(${Object.values(effect.member).join()})`;
  const { hosts } = effect;
  const where = hosts ? `@${hostsText(hosts)}` : '';
  if (effect.kind !== 'service') return `${effect.kind}${where}`;
  return `${effect.roleEdit === 'gain' ? 'gain' : effect.effect}${where}${effect.together ? '!' : ''}`;
}

function meaning({ effects, isReadOnly, changes, opaque }: CommandLine): string {
  if (effects.length > 0) return `${effects.map(effectText).join(' ')}${opaque ? ' + unknown' : ''}`;
  if (isReadOnly) return 'looks';
  return changes ? (opaque ? 'changes' : 'harmless') : 'unknown';
}

describe('the shell analysis classifies command lines', () => {
  for (const section of sections) {
    test.each(linesOf(section))(`${section.split('\n', 1)[0]}: %s: %s`, (wanted, command) => {
      expect(meaning(readCommandLine(wordsOf(command)))).toBe(wanted);
    });
  }

  test('the table has more than 200 cases', () => {
    expect(sections.flatMap(linesOf).length).toBeGreaterThan(200);
  });
});

describe("the analysis uses a command's directory and input", () => {
  test.each([
    ['rm -rf member', { folder: '/var/lib/etcd' }, 'wipe'],
    ['bash', { input: 'systemctl stop etcd' }, 'stop'],
    ['xargs rm -rf', { input: '/var/lib/etcd' }, 'wipe'],
    ['cmsh', { input: 'device\nuse node001\npower off\n' }, 'stop@node001!'],
    ['ls', { environment: { LC_ALL: 'C' } }, 'looks'],
    ['ls', { environment: { LD_PRELOAD: '/tmp/x.so' } }, 'unknown'],
  ])('%s %j: %s', (command, place, wanted) => {
    expect(meaning(readCommandLine(wordsOf(command), place))).toBe(wanted);
  });
});

// Untrusted input must not stall lint. Each of these fragments once took more than linear time.
test.each([
  '$(',
  '(',
  '"$(',
  '`',
  'a|',
  'cat|',
  'X=$X$X;',
  '{a,',
  '<<a\n',
  "$'",
  'sudo ',
  'x ',
  'ssh a ',
  '\u{E000}',
  '\v',
])('readCommandLine handles 3,000 repetitions of %j', piece => {
  expect(readCommandLine(['sh', '-c', piece.repeat(3000)]).commands.length).toBeGreaterThanOrEqual(0);
});

test.each([
  ['reboot', false],
  ['$ if test -e /run/reboot-required; then (sleep 2; reboot) & fi', false],
  ['$ echo "systemctl restart etcd" | at 03:00', false],
  ['$ test -e /run/reboot-required && systemd-run --on-active=60 reboot', false],
  ['$ cmp -s a b || systemctl restart --no-block etcd', false],
  ['notify "systemctl restart etcd"', false],
  ['$ trap "systemctl restart etcd" ERR', false],
  ['find /etc/etcd -newer /run/stamp -exec systemctl restart etcd ;', false],
  ['systemctl reload etcd', false],
  ['docker restart etcd-backup', false],
  ['etcdctl defrag', false],
  ['kubeadm upgrade node', false],
  ['cmsh -c "device; reboot -n node001"', true],
  ['$ test -e /run/due && cmsh -c "device use node001; services; restart etcd"', true],
  ['ipmitool power cycle', true],
])('`%s` is a restart, and whether it comes from outside the host is %s', (command, isFromOutside) => {
  const { effects } = readCommandLine(wordsOf(command));
  expect(effects.map(({ effect, isDeferred = false }) => [effect, isDeferred])).toEqual([['restart', isFromOutside]]);
});
