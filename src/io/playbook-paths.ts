// Where playbooks are. Commands that read no playbook need this too, so it imports neither the analysis nor the modules.

import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, isAbsolute, join, relative, resolve } from 'node:path';
import { formerPlaybookDigests } from '../compatibility/former-playbooks.ts';
import type { Source } from '../core/source.ts';
import type { Io } from './io.ts';

/** True for the playbooks that come with quorate, and for the files that they include. */
export function isShippedFile(io: Io, path: string): boolean {
  return resolve(io.cwd, path).startsWith(join(io.packageRoot, 'playbooks/'));
}

/** Returns a test for the shipped files and for copies of them, which may lie anywhere and have other comments. */
export function shippedOrCopied(io: Io): (source: Source) => boolean {
  const answers = new WeakMap<Source, boolean>();
  const folder = join(io.packageRoot, 'playbooks');
  let files: readonly string[] | undefined;
  const isCopy = ({ name, text }: Source): boolean => {
    if (formerPlaybookDigests.has(digestOf(text))) return true;
    files ??= existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [];
    // Steps are included by their names, so only a whole playbook can have been renamed.
    const isPlaybook = /^ {2}hosts: /m.test(text);
    const originals = files.filter(file => (isPlaybook ? !file.includes('/') : basename(file) === basename(name)));
    const content = withoutComments(text);
    return originals.some(
      file => file.endsWith('.yml') && withoutComments(readFileSync(join(folder, file), 'utf8')) === content,
    );
  };
  return source => {
    const answer = answers.get(source) ?? (isShippedFile(io, source.name) || isCopy(source));
    answers.set(source, answer);
    return answer;
  };
}

/** Identifies the text of a playbook file, apart from its comments. */
export const digestOf = (text: string): string => hash('sha256', withoutComments(text)).slice(0, 12);

const withoutComments = (text: string): string =>
  text
    .split(/\r?\n/)
    .filter(line => !/^\s*(#|$)/.test(line))
    .join('\n');

/**
 * Returns the path of a playbook: a name with a slash or an extension is a path, any other the name of a shipped
 * playbook.
 */
export function playbookPath(io: Io, name: string): string {
  return /[/.]/.test(name) ? name : displayPath(io, join(io.packageRoot, 'playbooks', `${name}.yml`));
}

/** Returns the names of the shipped playbooks, sorted. */
export async function shippedNames(io: Io): Promise<readonly string[]> {
  const files = await readdir(join(io.packageRoot, 'playbooks'));
  return files.flatMap(file => (file.endsWith('.yml') ? [file.slice(0, -'.yml'.length)] : [])).sort();
}

/** Returns a path for messages, relative to the working directory if that is shorter. */
export function displayPath(io: Io, path: string): string {
  const short = relative(io.cwd, path);
  return isAbsolute(short) || short.startsWith('..') ? path : short;
}
