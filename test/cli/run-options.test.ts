import { Command } from '@commander-js/extra-typings';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { withOptions } from '../../src/cli/run-options.ts';
import { type RunOption, recordedOptions, resumeOptions, runOptions } from '../../src/core/run-options.ts';
import { commandLine } from '../../src/io/command-line.ts';
import { type Site, site } from '../support/cli.ts';

/** A value of each type that is not a default. */
const samples = { flag: true, text: 'a', texts: ['a', 'b'], names: ['a', 'b'], count: 7, level: 2 };

let folder: Site;
beforeAll(async () => {
  folder = await site();
});
afterAll(() => folder.remove());

/** The options that `words` set, without defaults. */
function parse(table: Readonly<Record<string, RunOption>>, words: readonly string[]) {
  const command = withOptions(new Command(), table).exitOverride();
  command.parse(words, { from: 'user' });
  return Object.fromEntries(
    Object.entries(command.opts()).filter(([name]) => command.getOptionValueSource(name) === 'cli'),
  );
}

const longName = ({ flags }: RunOption): string => /.*(--[a-z-]+)/.exec(flags)?.[1] ?? '';

describe.each<[string, Readonly<Record<string, RunOption>>]>([
  ['run', runOptions],
  ['resume', resumeOptions],
])('quorate %s', (command, table) => {
  test('has only the options that the option table defines', async () => {
    const { stdout } = await folder.quorate('complete', '--', command, '--');
    const offered = stdout.split('\n').map(line => line.split('\t')[0]);
    expect(offered).toEqual([...Object.values(table).map(longName), '--help']);
  });

  test.each(Object.entries(table))(
    'shows, completes, records and suggests the option %s as the option table defines it',
    async (name, row) => {
      const { stdout: help } = await folder.quorate(command, '--help');
      expect(help.replace(/\s+/g, ' ')).toContain(`${row.flags} ${row.help}`);

      const { stdout: completions } = await folder.quorate('complete', '--', command, longName(row), '');
      if (row.flags.includes('<')) expect(completions === ':files').toBe(/<(file|folder)>/.test(row.flags));

      const value = row.choices?.[0] ?? samples[row.type];
      const options = { forks: 1, [name]: value };
      expect(Object.hasOwn(recordedOptions(options), name)).toBe(row.recorded);

      const words = commandLine({ env: {} }, [], { [name]: value }, table)
        .split(' ')
        .slice(1);
      expect(parse(table, words)).toEqual(row.suggested === 'never' ? {} : { [name]: value });
      if (row.suggested === 'long') expect(words).toContain(longName(row));
    },
  );
});
