// Decides from the first line of a journal how much of a loop's item the journal has anyway.

import { isRecord, type Json, parseJson } from '../../../core/value.ts';
import type { RunMetadata } from '../format.ts';

export type Origin = Pick<RunMetadata, 'files' | 'inventory'>;

export class LiteralItems {
  readonly #hostsAndGroups: ReadonlySet<string>;
  readonly #texts: readonly string[];
  /** Most loops have the same items on all hosts. */
  readonly #known = new Map<string, boolean>();

  constructor({ files, inventory: { hosts, groups } }: Origin) {
    this.#hostsAndGroups = new Set([...hosts.map(({ name }) => name), ...Object.keys(groups)]);
    this.#texts = Object.values(files);
  }

  /** Returns the label if it names a host or stands in the playbook, and the key of an entry of a map. */
  nameOf(label: string): string | undefined {
    const item = /^[[{]/.test(label) ? (parseJson(label) ?? label) : label;
    if (isRecord(item) && Object.keys(item).join() === 'key,value') return String(item.key);
    return this.#isLiteral(item) ? label : undefined;
  }

  isInPlaybook(part: string): boolean {
    return this.#texts.some(text => text.includes(part));
  }

  #isLiteral(value: Json): boolean {
    if (Array.isArray(value)) return value.every(item => this.#isLiteral(item));
    if (isRecord(value))
      return Object.entries(value).every(([key, field]) => this.isInPlaybook(key) && this.#isLiteral(field));
    return this.#known.getOrInsertComputed(String(value), text => this.#isLiteralText(text));
  }

  #isLiteralText(text: string): boolean {
    if (this.#hostsAndGroups.has(text)) return true;
    if (!this.isInPlaybook(text)) return false;
    // It must be a whole value. A weak password may also be a word of a name or a comment.
    const scalar = new RegExp(String.raw`(?<=[-:,[] *|["'])${RegExp.escape(text)}(?=["']| *(?:[,\]}#]|$))`, 'm');
    return this.#texts.some(playbook => scalar.test(playbook));
  }
}
