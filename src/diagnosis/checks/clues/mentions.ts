// Relates the errors of a member to its settings, by the names and values that they have in common.

import { nameOf } from '../../../etcd/model/properties.ts';
import { variableOf } from '../../../etcd/model/settings.ts';
import type { NodeReport } from '../../../facts/host/node-report.ts';

/** An error has a property's name or value (`exact`), only a word of its name (`related`), or neither. */
export type Mention = 'exact' | 'related' | 'none';

/** These words are part of so many settings and errors that a match means nothing. */
const COMMON_WORDS = new Set(['etcd', 'file', 'path', 'peer', 'client', 'urls', 'start', 'kubelet', 'variable']);

/** Returns the lines in which etcd, systemd or the kubelet report a problem of the member. */
export function errorsOf({ unit, lastWords, lastFailure, hasRecovered, complaints }: NodeReport): readonly string[] {
  const failures = hasRecovered ? [] : [lastWords, lastFailure];
  return [unit.starterSays, ...failures, ...complaints].filter(line => line !== undefined);
}

export function mentionIn(errors: readonly string[], key: string, value: string | undefined): Mention {
  const trait = nameOf(key);
  const text = errors.join('\n');
  const tokens = new Set(text.split(/[^\w./-]+/).map(token => token.replace(/^-+|(?<!\.)\.+$/g, '')));
  if (spellingsOf(trait, value).some(spelling => tokens.has(spelling))) return 'exact';
  const logged = new Set(text.toLowerCase().split(/[^a-z]+/));
  const words = trait.split(/[^a-zA-Z]+|(?<=[a-z])(?=[A-Z])/).map(word => word.toLowerCase());
  return words.some(word => word.length > 3 && !COMMON_WORDS.has(word) && logged.has(word)) ? 'related' : 'none';
}

/**
 * Lists the ways in which an error can name a property: as a flag, a variable or a directive, or by the path that is
 * its name or its value. Names of one word, such as `Type`, are left out because they also occur in ordinary sentences.
 */
function spellingsOf(trait: string, value = ''): readonly string[] {
  const name = trait.replace(/^--/, '');
  const spellings = /-|[a-z][A-Z]/.test(name) ? [name] : [];
  if (trait.startsWith('--')) spellings.push(variableOf(name));
  return [...spellings, ...[trait, value].filter(path => /^\/./.test(path))];
}
