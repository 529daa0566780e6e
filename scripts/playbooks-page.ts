// docs/reference/playbooks.md, made from the shipped playbooks and their table.
import { readFileSync } from 'node:fs';
import { type PlaybookName, playbooksByGroup, shippedPlaybooks } from '../src/platforms/shipped-playbooks.ts';
import { articleSections } from '../src/reference/article.ts';
import { asMarkdown, describeGoalAndPlatforms, headOf } from '../src/reference/playbook-reference.ts';
import { type Declaration, readCommonInputs, readInputs } from '../src/reference/procedure-inputs.ts';
import { markdownTable } from './markdown-table.ts';

const FOLDER = 'playbooks';

const ABOUT = `\`quorate run PLAYBOOK -e NAME=VALUE\` runs a playbook with an input, and \`quorate doc PLAYBOOK\` shows its entry in a terminal.
A run exits with 0 only if it has reached the playbook's goal. On a platform that is not listed, it is refused before any change.`;

const code = (text: unknown): string => `\`${text}\``;
const linkToFile = (file: string): string => `[${file}](../../${FOLDER}/${file})`;

export function playbooksPage(notice: string): string {
  const groups = playbooksByGroup();
  const index = groups.flatMap(([, names]) =>
    names.map(name => [`[${code(name)}](#${name})`, shippedPlaybooks[name].purpose]),
  );
  const sections = articleSections.map(({ title, playbook, file, modules }) => [
    title,
    code(playbook),
    linkToFile(file),
    modules.map(code).join(', '),
  ]);
  return [
    `# The shipped playbooks\n\n${notice}\n\n${ABOUT}\n`,
    markdownTable(['playbook', 'purpose'], index),
    `## Common inputs\n\nEach playbook says which of these it takes.\n\n${inputsTable(readCommonInputs(FOLDER))}`,
    ...groups.flatMap(([title, names]) => [`## ${title}\n`, ...names.map(playbookSection)]),
    `## Sections of the vendor's article\n\n${markdownTable(['section', 'playbook', 'file', 'modules'], sections)}`,
  ].join('\n');
}

function playbookSection(name: PlaybookName): string {
  const file = `${name}.yml`;
  const { own, commonNames } = readInputs(FOLDER, file);
  const { page } = shippedPlaybooks[name];
  const guide = page === undefined ? '' : `, explained in [the manual](../${page})`;
  const facts = [
    describeGoalAndPlatforms(name),
    `- **File:** ${linkToFile(file)}${guide}`,
    `- **[Common inputs](#common-inputs):** ${commonNames.map(code).join(', ')}`,
  ];
  const description = asMarkdown(headOf(readFileSync(`${FOLDER}/${file}`, 'utf8'))).trimEnd();
  const text = `### ${name}\n\n${description}\n\n${facts.join('\n')}\n`;
  return own.length === 0 ? text : `${text}\n${inputsTable(own)}`;
}

function inputsTable(inputs: readonly Declaration[]): string {
  const rows = inputs.map(([name, { type, enum: choices, default: fallback, description }]) => [
    code(name),
    Array.isArray(choices) ? choices.filter(Boolean).map(code).join(', ') : String(type),
    describeDefault(fallback),
    String(description),
  ]);
  return markdownTable(['input', 'type', 'default', 'meaning'], rows);
}

/** An empty default is left out, because the description says what happens then. */
function describeDefault(fallback: unknown): string {
  if (fallback === undefined) return '**required**';
  return String(fallback ?? '') === '' ? '' : code(fallback);
}
