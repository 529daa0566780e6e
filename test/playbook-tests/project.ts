import { onTestFinished } from 'vitest';
import { parse } from 'yaml';
import type { WrittenStub } from '../../src/playbook-tests/schema.ts';
import { type Site, site } from '../support/cli.ts';

/** Returns a folder with these files, which is removed after the test. */
export async function project(files: Readonly<Record<string, string>>): Promise<Site> {
  const here = await site(files);
  onTestFinished(() => here.remove());
  return here;
}

/** Returns a file with one test, which is called `it`. */
export const testFile = (keys: string): string => `- name: it\n${keys.replace(/^/gm, '  ')}\n`;

export const playOf = (hosts: string, ...tasks: readonly string[]): string =>
  `- hosts: ${hosts}\n  tasks:\n${tasks.map(task => `    - ${task}\n`).join('')}`;

/** Returns a project with site.yml, and a test of it under systemd that has these further keys. */
export function projectWith(playbook: string, keys = '', files: Readonly<Record<string, string>> = {}): Promise<Site> {
  const given = keys.includes('given:') ? '' : 'given: { platform: systemd }\n';
  const test = testFile(`${given}run: { playbook: site.yml }\n${keys}`);
  return project({ 'site.yml': playbook, 'site.test.yml': test, ...files });
}

/** Returns the stubs that a failed test suggests. */
export function printedAnswers(output: string): readonly WrittenStub[] {
  const lines = /^ {8}answers:\n(?: {9,}.*\n)+/m.exec(output)?.[0];
  return lines === undefined ? [] : parse(lines).answers;
}
