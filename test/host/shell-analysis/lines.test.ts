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

function effectText(effect: Effect): string {
  if (effect.kind === 'leadership') return `lead(${effect.to})`;
  if (effect.kind === 'membership') return `${effect.change}(${Object.values(effect.member).join()})`;
  const { hosts } = effect;
  const where = hosts ? `@${hosts.known ? '' : '?'}${hosts.names.filter(name => !name.includes(' ')).join()}` : '';
  if (effect.kind === 'start') return `start${where}`;
  return `${effect.effect}${where}${effect.together ? '!' : ''}`;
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
