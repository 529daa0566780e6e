import { articleScenarios, articleSections } from '../src/reference/article.ts';
import { markdownTable } from './markdown-table.ts';

const code = (text: string): string => `\`${text}\``;

/** Fills the tables of the vendor's article in docs/article.md. */
export function articlePage(text: string): string {
  const scenarios = markdownTable(
    ['scenario', 'command'],
    articleScenarios.map(({ title, command }) => [title, code(command)]),
  );
  const sections = markdownTable(
    ['section', 'playbook', 'file', 'modules'],
    articleSections.map(({ title, playbook, file, modules }) => [
      title,
      code(playbook),
      `[${file}](../playbooks/${file})`,
      modules.map(code).join(', '),
    ]),
  );
  return text.replace(
    /<!-- article-(scenarios|sections) -->[\s\S]*?<!-- end -->/g,
    (_, name: string) => `<!-- article-${name} -->\n\n${name === 'scenarios' ? scenarios : sections}\n<!-- end -->`,
  );
}
