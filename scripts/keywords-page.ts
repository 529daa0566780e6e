// docs/reference/keywords.md, made from the tables that the language uses and from the examples, which run as tests.
import { levels } from '../src/core/precedence.ts';
import type { Example } from './examples.ts';
import { keywordTables, shownBy } from './keyword-tables.ts';
import { markdownTable } from './markdown-table.ts';

const TITLES: Readonly<Record<string, string>> = {
  play: 'A play',
  task: 'A task',
  handler: 'A handler, besides those of a task',
  block: 'A block',
  included_file: 'The map of `include_tasks`',
  role_entry: 'An entry of `roles`',
  role: 'The map of `include_role` and `import_role`',
  role_meta: "A role's `meta/main.yml`",
  param: 'A param',
};

export function keywordsPage(examples: readonly Example[], notice: string): string {
  const tables = Object.entries(keywordTables).map(([kind, table]) => {
    const rows = Object.entries(table).map(([keyword, { about }]) => {
      const example = shownBy(examples, kind, keyword)?.name;
      return [`\`${keyword}\``, about, example === undefined ? '' : `[${example}](#example-${example})`];
    });
    return `## ${TITLES[kind] ?? `\`${kind}\``}\n\n${markdownTable(['keyword', 'meaning', 'example'], rows)}`;
  });
  const precedence = markdownTable(
    ['level', 'where the value is given'],
    levels.map(({ about }, i) => [`${i + 1}`, about]),
  );
  return [
    `# Keywords\n\n${notice}\n\n[The playbook language](language.md) says what quorate adds to Ansible.\n`,
    ...tables,
    `## Precedence of variables\n\nThe highest level wins.\n\n${precedence}`,
    '## Examples\n\nA test runs each on `node001` to `node003`, with `scratch` as an empty directory. The output has each task, host and status.\n',
    ...examples.map(exampleSection),
  ].join('\n');
}

function exampleSection({ name, files, options, expected }: Example): string {
  const texts = files.map(
    file => `${file.name === 'playbook.yml' ? '' : `\`${file.name}\`:\n\n`}\`\`\`yaml\n${file.text}\`\`\`\n`,
  );
  const run = options === '' ? '' : `With \`${options}\`:\n\n`;
  return `### Example: ${name}\n\n${texts.join('\n')}\n${run}\`\`\`text\n${expected}\`\`\`\n`;
}
