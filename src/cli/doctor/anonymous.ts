import { isIPv4 } from 'node:net';

/** Addresses that reveal nothing about a site. */
const COMMON = /^(127\.|0\.0\.0\.0$|255\.)/;

/**
 * Returns a function that replaces `names` (at least one) and addresses with consistent placeholders, and removes
 * anything that resembles a key, a certificate, or the value of a secret option.
 */
export function anonymizer(names: readonly string[]): (text: string) => string {
  const words = new Map<string, string>();
  const stand = (kind: string, original: string): string => {
    const key = original.toLowerCase();
    const number = [...words.values()].filter(word => word.startsWith(kind)).length + 1;
    const word = words.get(key) ?? `${kind}${number}`;
    words.set(key, word);
    return word;
  };
  for (const name of names) stand('host', name);
  const longestFirst = names
    .toSorted((a, b) => b.length - a.length)
    .map(name => name.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  const hosts = new RegExp(`(?<![\\w-])(${longestFirst.join('|')})((?:\\.[a-z][\\w-]*)*)(?![\\w-])`, 'gi');
  return text =>
    text
      .replaceAll(/-----BEGIN [\s\S]*?(-----END [^\n]*|$)/g, '(removed)')
      .replaceAll(/((?:pass(?:word|wd)?|secret|(?<!cluster-)token|key)["']?\s*[=:]\s*)(?!\/)\S+/gi, '$1(removed)')
      .replaceAll(hosts, (_, name: string, domain: string) => `${stand('host', name)}${domain && '.domain'}`)
      .replaceAll(/\b\d{1,3}(?:\.\d{1,3}){3}\b/g, ip => (isIPv4(ip) && !COMMON.test(ip) ? stand('address', ip) : ip));
}
