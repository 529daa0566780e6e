// The keys and faults of test files in docs/reference/tests.md.
import { testTopics } from '../src/reference/test-reference.ts';

export function withTestKeys(page: string): string {
  const sections = testTopics().map(({ name, text }) => `## ${name}\n\n${text}\n`);
  return page.replace(/<!-- keys -->.*?<!-- end -->/s, () => `<!-- keys -->\n\n${sections.join('\n')}\n<!-- end -->`);
}
