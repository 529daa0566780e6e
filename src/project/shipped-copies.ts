// A user's unedited copy of a shipped playbook runs like the original.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Source } from '../core/source.ts';
import type { Io } from '../io/io.ts';
import { isShippedFile } from '../io/playbook-paths.ts';

/** Returns a test for the shipped files and for copies of them, which may lie anywhere and have other comments. */
export function shippedOrCopied(io: Io): (source: Source) => boolean {
  const answers = new WeakMap<Source, boolean>();
  const folder = join(io.packageRoot, 'playbooks');
  let files: readonly string[] | undefined;
  const isCopy = ({ name, text }: Source): boolean => {
    files ??= existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [];
    // Steps are included by their names, so only a whole playbook can have been renamed.
    const isPlaybook = /^ {2}hosts: /m.test(text);
    const originals = files.filter(file => (isPlaybook ? !file.includes('/') : basename(file) === basename(name)));
    const content = withoutComments(text);
    return originals.some(
      file => file.endsWith('.yml') && withoutComments(readFileSync(join(folder, file), 'utf8')) === content,
    );
  };
  return source => answers.getOrInsertComputed(source, () => isShippedFile(io, source.name) || isCopy(source));
}

const withoutComments = (text: string): string =>
  text
    .split(/\r?\n/)
    .filter(line => !/^\s*(#|$)/.test(line))
    .join('\n');
