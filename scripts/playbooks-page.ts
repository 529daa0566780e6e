import {
  EVERYWHERE,
  type PlaybookName,
  playbooksByGroup,
  shippedPlaybooks,
} from '../src/platforms/shipped-playbooks.ts';
import { markdownTable } from './markdown-table.ts';

const code = (names: readonly string[]): string => names.map(name => `\`${name}\``).join(', ');

/** Names the platforms of a playbook, or the others if those are fewer. */
function platformsOf(name: PlaybookName): string {
  const { platforms } = shippedPlaybooks[name];
  const others = EVERYWHERE.filter(platform => !platforms.includes(platform));
  if (others.length === 0) return 'all';
  return others.length < platforms.length ? `all but ${code(others)}` : code(platforms);
}

function rowOf(name: PlaybookName): readonly string[] {
  const { purpose, goal, page } = shippedPlaybooks[name];
  const described = page === undefined ? purpose : `[${purpose}](${page})`;
  return [`[\`${name}\`](../../playbooks/${name}.yml)`, described, goal, platformsOf(name)];
}

/** Fills the tables of playbooks in docs/operate/playbooks.md. */
export function playbooksPage(text: string): string {
  const tables = playbooksByGroup().map(
    ([title, names]) =>
      `## ${title}\n\n${markdownTable(['playbook', 'purpose', 'goal', 'platforms'], names.map(rowOf))}`,
  );
  return text.replace(
    /<!-- playbooks -->[\s\S]*?<!-- end -->/,
    () => `<!-- playbooks -->\n\n${tables.join('\n')}\n<!-- end -->`,
  );
}
