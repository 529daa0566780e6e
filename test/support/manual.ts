// The commands in the manual, for tests that run them as they are written.
import { readFile } from 'node:fs/promises';
import { expect } from 'vitest';

/** Returns the first block of commands on a page of the manual that contains `word`. */
export async function commandsInManual(page: string, word: string): Promise<string> {
  const text = await readFile(new URL(`../../docs/${page}.md`, import.meta.url), 'utf8');
  const blocks = [...text.matchAll(/^```(\w*)\n(.*?)\n```$/gms)].filter(([, language]) => language !== 'console');
  return blocks.map(([, , commands = '']) => commands).find(block => block.includes(word)) ?? expect.unreachable(word);
}
