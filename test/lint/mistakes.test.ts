// Thirty playbooks with one mistake each, and their corrected versions. They are model-labelled: a model wrote them without seeing the
// rules. The first line of each wrong one says what its mistake is.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { validators } from '../../src/generated/validators.js';
import { lint } from '../../src/lint/lint.ts';
import { modules } from '../../src/modules/index.ts';

const FOLDER = 'test/lint/mistakes';

/** The codes of each mistake, by its number. */
const expected: Readonly<Record<string, readonly string[]>> = {
  '01': ['unwatched-promotion', 'impossible-step'],
  '02': ['unprepared-start'],
  '03': ['unprepared-start'],
  '04': ['unprepared-start'],
  '05': ['wrong-peer-url'],
  '06': ['wrong-peer-url', 'unwatched-promotion'],
  '07': ['unwatched-promotion'],
  '08': ['unverified-change', 'impossible-step'],
  '09': ['overlay-left'],
  '10': ['unsafe-overlay'],
  '11': ['unfinished-procedure'],
  '12': ['wrong-node'],
  '13': ['unsafe-overlay', 'overlay-left'],
  '14': ['ignored-failure', 'ignored-failure'],
  '15': ['unfinished-procedure'],
  '16': ['impossible-step'],
  '17': ['refused-change', 'impossible-step'],
  '18': ['unsafe-overlay', 'impossible-step'],
  '19': ['refused-change', 'impossible-step'],
  '20': ['refused-change'],
  // Lint cannot find the mistake itself, because only the play's name reveals that the old member is dead.
  '21': ['unverified-change'],
  '22': ['unprepared-start'],
  '23': ['live-data'],
  '24': ['unchecked-delete'],
  '25': ['unusable-copy'],
  '26': ['unusable-copy'],
  '27': ['live-data'],
  '28': ['unusable-copy', 'unprepared-start', 'impossible-step'],
  '29': ['unchecked-delete'],
  '30': ['unusable-copy'],
};

const world = { modules: new Map(modules.map(module => [module.name, module])), validators };

function findingsIn(name: string) {
  const text = readFileSync(`${FOLDER}/${name}`, 'utf8');
  return lint([name], { ...world, readFile: path => (path === name ? text : undefined) });
}

test.each(readdirSync(FOLDER).filter(name => name.endsWith('.wrong.yml')))(
  '%s gets the expected findings, and its corrected version gets none',
  async name => {
    const codes = (await findingsIn(name)).map(({ code }) => code).filter(code => code !== 'unused-name');
    expect(codes).toEqual(expected[name.slice(0, 2)]);
    expect(await findingsIn(name.replace('.wrong.', '.right.'))).toEqual([]);
  },
);

test('a message shows the filters of an expression', async () => {
  const findings = await findingsIn('04-learner-in-default-overlay.wrong.yml');
  expect(findings.map(({ message }) => message).join()).toContain('{{ new_node | default(node003) }}');
});
