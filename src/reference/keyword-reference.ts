import { stringify } from 'yaml';
import { joinWithAnd } from '../core/units/lists.ts';
import { paramKeywords } from '../language/schemas/param-schema.ts';
import {
  applyKeywords,
  blockKeywords,
  handlerKeywords,
  importedFileKeywords,
  importKeywords,
  importPlaybookKeywords,
  importRoleKeywords,
  includedFileKeywords,
  includedRoleKeywords,
  includeKeywords,
  includeRoleKeywords,
  type Keywords,
  loopControlKeywords,
  metaKeywords,
  playKeywords,
  procedureKeywords,
  roleEntryKeywords,
  roleFileKeywords,
  taskKeywords,
} from '../language/syntax/keywords.ts';
import { shapeExamples, shapes } from './keyword-schema.ts';
import { describeType } from './reference.ts';

const owners: readonly (readonly [string, Keywords])[] = [
  ['a play', playKeywords],
  ['a task', taskKeywords],
  ['a handler', { listen: handlerKeywords.listen }],
  ['a block', blockKeywords],
  ['`include_tasks`', includeKeywords],
  ['the map of `include_tasks`', includedFileKeywords],
  ['`import_tasks`', importKeywords],
  ['the map of `import_tasks`', importedFileKeywords],
  ['`include_procedure`', procedureKeywords],
  ['`include_role`', includeRoleKeywords],
  ['`import_role`', importRoleKeywords],
  ['the map of `include_role`', includedRoleKeywords],
  ['the map of `import_role`', roleFileKeywords],
  ['`apply`', applyKeywords],
  ['an entry of `roles`', roleEntryKeywords],
  ['`import_playbook`', importPlaybookKeywords],
  ['`meta`', metaKeywords],
  ['`loop_control`', loopControlKeywords],
];

/** One meaning of a keyword, and the constructs (such as a play or a task) in which it has that meaning. */
interface Meaning {
  readonly about: string;
  readonly takes: string;
  readonly example?: string;
  readonly owners: readonly string[];
}

/** Returns every keyword with its meanings, which can differ between a play and a task. */
export function keywordMeanings(): ReadonlyMap<string, readonly Meaning[]> {
  const found = new Map<string, Meaning[]>();
  const add = (name: string, { owners: at, ...meaning }: Meaning): void => {
    const known = found.get(name) ?? [];
    const same = known.findIndex(one => one.about === meaning.about);
    const owned = [...(known[same]?.owners ?? []), ...at];
    found.set(name, [...known.filter((_, i) => i !== same), { ...meaning, owners: owned }]);
  };
  for (const [owner, keywords] of owners) {
    for (const [name, { shape, about, example: own }] of Object.entries(keywords)) {
      const example = own ?? shapeExamples[shape]?.map(value => ({ [name]: value }))[0];
      const shown = example === undefined ? {} : { example: stringify(example).trim() };
      add(name, { about, takes: describeType(shapes[shape]), ...shown, owners: [owner] });
    }
  }
  for (const [name, { about, takes }] of Object.entries(paramKeywords)) {
    add(name, { about, takes: takes.length > 5 ? 'any value' : takes.join(' or '), owners: ['an input'] });
  }
  return found;
}

/** Renders the reference of a keyword as Markdown. */
export function keywordReference(name: string, meanings: readonly Meaning[]): string {
  const parts = meanings.flatMap(({ about, takes, example, owners: at }, i) => [
    `Of ${joinWithAnd(at)}. ${about}`,
    `Takes: ${takes}.`,
    ...(example === undefined || example === meanings[i - 1]?.example ? [] : [`\`\`\`yaml\n${example}\n\`\`\``]),
  ]);
  return `## ${name} (keyword)\n\n${parts.join('\n\n')}\n`;
}
