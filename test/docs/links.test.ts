import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { manualPages, pages, textOf } from './pages.ts';

function withoutCode(page: string): string {
  return textOf(page).replace(/^ *```[\s\S]*?^ *```/gm, '');
}

function linksOf(page: string): readonly string[] {
  const prose = withoutCode(page).replace(/`[^`\n]*`/g, '');
  return [...prose.matchAll(/\]\(([^):]+)\)/g)].map(([, link = '']) => link);
}

/** The anchors that GitHub gives the headings of a page. */
function anchorsOf(page: string): readonly string[] {
  return [...withoutCode(page).matchAll(/^#+ (.*)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

function leadsSomewhere(page: string, link: string): boolean {
  const [file = '', anchor] = link.split('#');
  const target = file === '' ? page : join(dirname(page), file);
  return existsSync(target) && (anchor === undefined || anchorsOf(target).includes(anchor));
}

test.each(pages)('the links in %s are not broken', page => {
  expect(linksOf(page).filter(link => !leadsSomewhere(page, link))).toEqual([]);
});

test('the pages that messages and comments name exist', () => {
  const files = globSync(['src/**/*.ts', 'playbooks/**/*.yml', 'scripts/**/*.ts']);
  const named = files.flatMap(file => readFileSync(file, 'utf8').match(/(?<![\w/])docs\/[\w/-]+\.md/g) ?? []);
  expect(named).not.toEqual([]);
  expect(named.filter(page => !existsSync(page))).toEqual([]);
});

test('the index has every page', () => {
  const linked = ['docs/README.md', 'docs/reference/modules.md'].flatMap(index =>
    linksOf(index).map(link => join(dirname(index), link.replace(/#.*/, ''))),
  );
  const unlisted = pages.filter(
    page => page.startsWith('docs/') && page !== 'docs/README.md' && !linked.includes(page),
  );
  expect(unlisted).toEqual([]);
});

test('pages for users never point into the source, which an installation lacks', () => {
  const forUsers = manualPages.filter(page => page.startsWith('docs/'));
  expect(forUsers.filter(page => /(?<![\w-])src\//.test(textOf(page)))).toEqual([]);
});
