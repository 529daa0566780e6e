// Parses node names as users type them: in the syntax of cmsh, Ansible or ClusterShell, or pasted from another
// command's output.

import type { Inventory } from '../../core/inventory.ts';
import { expandRange } from '../../core/units/node-ranges.ts';
import { certainCorrection } from '../hints/did-you-mean.ts';

/**
 * Splits a string into node names and expands ranges. A word that is not a range is kept unchanged, whatever it
 * contains.
 */
export function nodeWords(text: string): readonly string[] {
  const plain = text
    .normalize('NFKC')
    .replace(/\p{Cf}/gu, '')
    .replace(/\p{Pd}/gu, '-')
    .replace(/["'`\p{Pi}\p{Pf}]/gu, '')
    .replaceAll('{', '[')
    .replaceAll('}', ']')
    .replace(/\s+/g, ' ')
    .replace(/ ?\.\. ?/g, '..')
    .trim();
  const list = /^\[((?:[^[\]]|\[[^[\]]*\])*)\]$/.exec(plain)?.[1] ?? plain;
  const words = list.match(/(?:\[[^[\]]*\]|[^ ,;])+/g) ?? [];
  return words.flatMap(word => expand(word) ?? expand(word.toLowerCase()) ?? [word]);
}

/**
 * Expands a range. Besides the inventory's syntax, it accepts `node[1..3]` and
 * `node001.cm.cluster..node003.cm.cluster`.
 */
function expand(word: string): readonly string[] | undefined {
  const domain = /^[\w-]+(\.[a-z][\w.-]*?)\.\./i.exec(word)?.[1];
  if (domain !== undefined && word.endsWith(domain))
    return expandRange(word.replaceAll(domain, ''))?.map(name => name + domain);
  return expandRange(word.replace(/(?<=\[[\d ,]+)\.\.(?=\d)/g, '-'));
}

/** Looks up inventory hosts by name, short name or address. */
export class NodeFinder {
  readonly #inventory: Inventory;
  readonly #names: ReadonlySet<string>;
  readonly #byName: ReadonlyMap<string, readonly string[]>;
  readonly #byAddress: ReadonlyMap<string, readonly string[]>;
  readonly #byShortName: ReadonlyMap<string, readonly string[]>;

  constructor(inventory: Inventory) {
    this.#inventory = inventory;
    this.#names = new Set(inventory.groups.get('all'));
    this.#byName = Map.groupBy(this.#names, name => name.toLowerCase());
    this.#byAddress = Map.groupBy(this.#names, name => this.#addressOf(name));
    this.#byShortName = Map.groupBy(this.#names, name => labelsOf(name)[0] ?? '');
  }

  /**
   * Returns the hosts that a word can refer to: by case-insensitive name, by address, or with a domain added or
   * removed.
   */
  find(word: string): readonly string[] {
    if (this.#names.has(word)) return [word];
    const folded = word.toLowerCase().replace(/\.$/, '');
    return this.#byName.get(folded) ?? this.#byAddress.get(folded) ?? this.#byDomain(folded);
  }

  /** Guesses which hosts an unmatched word refers to. The guess is only used in messages. */
  guess(word: string, before = ''): readonly string[] {
    const group = this.#inventory.groups.get(word);
    if (group) return group;
    // Try to repair forms such as `node001,002`, `root@node001`, `https://10.141.0.1:2379`, `node001-node003` and
    // `node001.node002`.
    const spellings = [
      /^\d+$/.test(word) ? before.replace(/(?<!\d)\d+$/, word) : word,
      word.replace(/^(\w+:\/\/)?([^@]*@)?|:\d+\/?$/g, ''),
      word.replace(/(?<=\d)(-|:|\.{3,})(?=[^-:]*\d$)/, '..'),
      word.replace(/(?<!\.)[./+&|:](?!\.)/g, ','),
    ];
    for (const spelling of spellings) {
      const hosts = nodeWords(spelling).map(one => this.#nearest(one));
      if (hosts.length > 0 && hosts.every(host => host !== undefined)) return hosts;
    }
    return [];
  }

  /** Finds the closest host name with the same number: `node009` is not a typo of `node001`. */
  #nearest(word: string): string | undefined {
    const [found, ...others] = this.find(word);
    if (found !== undefined) return others.length === 0 ? found : undefined;
    const numbered = [...this.#names].filter(name => numbersOf(name) === numbersOf(word));
    const meant = certainCorrection(lettersOf(word), numbered.map(lettersOf)) ?? lettersOf(word);
    // If the word includes the host's number, a prefix of the name is enough, as in `n1` for `node001`.
    const near = numbered.filter(name =>
      /\d/.test(word) ? lettersOf(name).startsWith(meant) : lettersOf(name) === meant,
    );
    return near.length === 1 ? near[0] : undefined;
  }

  #byDomain(word: string): readonly string[] {
    const [short = '', ...domain] = labelsOf(word);
    const hosts = this.#byShortName.get(short) ?? [];
    if (domain.length === 0) return hosts;
    // Reject suffixes that are not domains, as in `node001.node002`, `node001..node003` and `node001.002`.
    if (domain.some(label => !/^(?!\d+$)[a-z\d-]+$/.test(label) || this.#byShortName.has(label))) return [];
    // Exclude hosts that are known to be in a different domain.
    return hosts.filter(name => [name, this.#addressOf(name)].every(known => labelsOf(known).length === 1));
  }

  #addressOf(name: string): string {
    return (this.#inventory.hosts.get(name)?.address ?? name).toLowerCase();
  }
}

/** Splits a host name into its DNS labels. An IP address counts as a single label. */
const labelsOf = (name: string): readonly string[] => (/^[\d.]+$/.test(name) ? [name] : name.toLowerCase().split('.'));
const numbersOf = (name: string): string => (name.match(/\d+/g) ?? []).map(Number).join();
const lettersOf = (name: string): string => name.toLowerCase().replace(/[^\p{L}]/gu, '');
