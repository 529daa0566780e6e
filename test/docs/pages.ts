import { globSync, readFileSync } from 'node:fs';

export const pages: readonly string[] = globSync(['*.md', 'docs/**/*.md']).toSorted();

export const textOf = (page: string): string => readFileSync(page, 'utf8');

/** The pages that people write about today's product. */
export const manualPages: readonly string[] = pages.filter(
  page => !page.startsWith('docs/reference/') && !['CHANGELOG.md', 'docs/upgrading.md'].includes(page),
);
