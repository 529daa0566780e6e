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
  const { purpose, page } = shippedPlaybooks[name];
  const described = page === undefined ? purpose : `[${purpose}](${page})`;
  return [`[\`${name}\`](../../playbooks/${name}.yml)`, described, platformsOf(name)];
}

/** Lists each goal once, with the playbooks that share it. */
function goalsTable(): string {
  const names = playbooksByGroup().flatMap(([, ofGroup]) => ofGroup);
  const byGoal = Map.groupBy(names, name => shippedPlaybooks[name].goal);
  return markdownTable(
    ['playbook', 'goal'],
    [...byGoal].map(([goal, sharing]) => [code(sharing), goal]),
  );
}

/** Fills the tables of playbooks in docs/operate/playbooks.md. */
export function playbooksPage(text: string): string {
  const tables = playbooksByGroup().map(
    ([title, names]) => `## ${title}\n\n${markdownTable(['playbook', 'purpose', 'platforms'], names.map(rowOf))}`,
  );
  return text
    .replace(/<!-- playbooks -->[\s\S]*?<!-- end -->/, () => `<!-- playbooks -->\n\n${tables.join('\n')}\n<!-- end -->`)
    .replace(/<!-- goals -->[\s\S]*?<!-- end -->/, () => `<!-- goals -->\n\n${goalsTable()}\n<!-- end -->`);
}
