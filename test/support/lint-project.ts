import { onTestFinished } from 'vitest';
import { site } from './cli.ts';

export type Files = Readonly<Record<string, string>>;

export const play = (keywords: string, ...tasks: string[]): string =>
  `- hosts: all\n  ${keywords}\n  tasks:\n${tasks.map(task => `    - ${task}\n`).join('')}`;
export const playbook = (keywords: string, ...tasks: string[]): Files => ({ 'site.yml': play(keywords, ...tasks) });

/** Writes the files to a temporary folder, in which `lint` runs the command. */
export async function project(files: Files) {
  const here = await site(files);
  onTestFinished(() => here.remove());
  const lint = async (...words: string[]) => {
    const { stdout, exitCode } = await here.quorate('lint', '--format', 'json', ...words);
    const all: readonly Record<string, unknown>[] = JSON.parse(stdout).findings;
    const findings = all.flatMap(({ severity, code, suppressed }) => (suppressed ? [] : `${severity} ${code}`));
    return { findings, exitCode };
  };
  return { ...here, lint };
}
