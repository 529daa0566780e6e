// Runs one table of command lines with the real etcdctl and with the one in memory, and compares what they print.
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import type { Exit } from '../../src/memory-cluster/commands/program.ts';
import { isAtLeast } from '../../src/memory-cluster/commands/snapshots.ts';
import { etcdctlCommands } from '../../src/memory-cluster/typed/etcdctl/etcdctl.ts';
import { asRows } from '../../src/memory-cluster/typed/etcdctl/output.ts';
import { describeOnLab, programsOfEtcd34, programsOfEtcd35 } from '../support/lab.ts';
import { type Step, sequences } from './etcdctl-lines.ts';
import { memorySide, realSide, type Side } from './etcdctl-sides.ts';

/** Times, sizes, hashes and positions in the log depend on details that the model lacks. */
const INCIDENTAL: readonly (readonly [RegExp, string])[] = [
  [/\b\d+(?:\.\d+)?(?:[mµ]?s)\b(?!\))/g, 'TIME'],
  [/(?<=remaining\(|"ttl":)(?:1000|9\d\d)/g, 'SECONDS'],
  [/(?<="(?:raft_term|raft[A-Z]\w+|dbSize\w*|hash|totalKey|totalSize)":)\d+/g, 'NUMBER'],
  [/\b[\d.]+ kB/g, 'SIZE'],
  [/\b\d+%/g, 'PERCENTAGE'],
  [/(?<=(?:true|false)(?:,| \|)) \d+(,| \|) \d+\1 \d+/g, ' POSITIONS'],
  [/(?<=\{CLIENT\d\}(?:,| \|) )\d+(?=(?:(?:,| \|) \d+)?(?: \|)?$)/gm, 'HASH'],
  [/^(\| )?[\da-f]{1,8}((?:,| \|) \d+(?:,| \|)) \d+/gm, 'HASH$2 KEYS'],
];

const LOG_LINE = /^(?:\{"level"|\d{4}-\d\d-\d\dT).*\n/gm;

function comparable(text: string, { values }: Side): string {
  let result = text
    .replace(LOG_LINE, '')
    .replace(/ +/g, ' ')
    .replace(/^\+[-+]+$/gm, '+');
  for (const [name, value] of values) {
    const forms = /^[\da-f]+$/.test(value) ? [`${BigInt(`0x${value}`)}`, value.padStart(16, '0'), value] : [value];
    for (const form of forms) result = result.replaceAll(form, `{${name}}`);
  }
  return INCIDENTAL.reduce((all, [pattern, name]) => all.replace(pattern, name), result);
}

/** Members are listed in the order of their IDs, so with two of them only the words are compared. */
const inAnyOrder = (text: string): string =>
  /\{(?:ID|CLIENT|PEER)2\}/.test(text)
    ? text
        .split(/\b/)
        .flatMap(part => (/\w/.test(part) ? part : [...part]))
        .sort()
        .join(' ')
    : text;

async function learnIds(side: Side): Promise<void> {
  const { stdout } = await side.run('etcdctl member list -w json');
  const hex = (decimal = '0'): string => BigInt(decimal).toString(16);
  side.values.set('CLUSTER', hex(/"cluster_id":(\d+)/.exec(stdout)?.[1]));
  for (const [, id, url] of stdout.matchAll(/"ID":(\d+),[^[]*\["([^"]+)/g))
    side.values.set(url === side.values.get('PEER1') ? 'ID1' : 'ID2', hex(id));
}

/** Runs a step, and notes the IDs that it has created. */
async function take(side: Side, step: Exclude<Step, { starts: string }>): Promise<Exit> {
  const { line, input } = typeof step === 'string' ? { line: step, input: undefined } : step;
  const exit = await side.run(
    line.replace(/\{([A-Z\d]+)\}/g, (_, name) => side.values.get(name) ?? ''),
    input,
  );
  if (line.includes('member add')) await learnIds(side);
  const [, hex, decimal] =
    /^lease (\w+) granted with TTL\(\d+s\)$|"ID":(\d+),"TTL":\d+,"Error"/m.exec(exit.stdout) ?? [];
  if (hex) side.values.set('LEASE', BigInt(`0x${hex}`).toString(16));
  if (decimal) side.values.set('OTHER_LEASE', BigInt(decimal).toString(16));
  return exit;
}

/** Lays out the cells of a table again, which must give the same text. */
function laidOutAgain(table: string): string {
  const rows = table.split('\n').filter(line => line.startsWith('|'));
  const [titles = [], ...cells] = rows.map(row =>
    row
      .split('|')
      .slice(1, -1)
      .map(cell => cell.trim()),
  );
  return asRows({ format: 'table' }, titles, cells);
}

describeOnLab('the in-memory etcdctl prints what the real one prints', () => {
  describe.each([
    ['3.4', programsOfEtcd34],
    ['3.5', programsOfEtcd35],
  ])('the in-memory etcdctl behaves like that of etcd %s', (minor, findPrograms) => {
    test.each(sequences.filter(({ since = '3.4' }) => isAtLeast(minor, since)))(
      '$name',
      async ({ steps, flags = {} }) => {
        const programs = await findPrograms();
        const version = /[\d.]+/.exec((await execa(join(programs, 'etcdctl'), ['version'])).stdout)?.[0] ?? '';
        const sides = [await realSide(programs, flags), await memorySide(version, flags)] as const;
        for (const side of sides) await learnIds(side);
        for (const step of steps) {
          if (typeof step === 'object' && 'starts' in step) {
            for (const side of sides) await side.startLearner();
            continue;
          }
          const [real, inMemory] = [await take(sides[0], step), await take(sides[1], step)];
          const shown = ({ code, stdout, stderr }: Exit, side: Side) => {
            return { code, stdout: inAnyOrder(comparable(stdout, side)), stderr: inAnyOrder(comparable(stderr, side)) };
          };
          expect.soft(shown(inMemory, sides[1]), JSON.stringify(step)).toEqual(shown(real, sides[0]));
          if (real.stdout.startsWith('+-')) expect.soft(laidOutAgain(real.stdout)).toBe(real.stdout);
        }
      },
    );

    test('a setting that is both a variable and a flag is refused', async () => {
      for (const side of [await realSide(await findPrograms(), {}), await memorySide(`${minor}.0`, {})])
        expect(await take(side, 'etcdctl --endpoints={CLIENT1} member list')).toEqual({
          code: 1,
          stdout: '',
          stderr: expect.stringMatching(
            /conflicting environment variable.* is shadowed by corresponding command-line flag/,
          ),
        });
    });
  });
});

test('the table has every command that the in-memory etcdctl accepts', () => {
  const text = JSON.stringify(sequences);
  expect([...etcdctlCommands.keys()].filter(name => !text.includes(` ${name}`))).toEqual([]);
});
