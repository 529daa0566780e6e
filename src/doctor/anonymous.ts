import { addressReplacer } from '../facts/anonymize.ts';
import { lettersOf, siteWordReplacer } from '../facts/site-words.ts';

/**
 * Returns a function that replaces `names` (at least one) and addresses with consistent placeholders, and removes
 * anything that resembles a key, a certificate, or the value of a secret option. The placeholders are again names and
 * addresses, and names keep their numbers, so that the text can still be parsed and ranges of nodes stay ranges.
 * `otherNames` are those of overlays and the like, whose words are replaced as those in paths and domains are.
 */
export function anonymizer(names: readonly string[], otherNames: readonly string[] = []): (text: string) => string {
  const replaceNames = nameReplacer(names);
  const replaceAddresses = addressReplacer();
  const replaceWords = siteWordReplacer(otherNames.map(replaceNames));
  return text => replaceWords(replaceAddresses(replaceNames(withoutSecrets(text))));
}

const withoutSecrets = (text: string): string =>
  text
    .replaceAll(/-----BEGIN [\s\S]*?(-----END [^\n]*|$)/g, '(removed)')
    .replaceAll(/((?:pass(?:word|wd)?|secret|(?<!cluster-)token|key)["']?\s*[=:]\s*)(?!\/)\S+/gi, '$1(removed)');

/** Returns a name without the number at its end. */
function stemOf(name: string): string {
  let end = name.length;
  while (end > 1 && /\d/.test(name.charAt(end - 1))) end -= 1;
  return name.slice(0, end);
}

function nameReplacer(names: readonly string[]): (text: string) => string {
  const stems = [...new Set(names.map(name => stemOf(name).toLowerCase()))];
  // Other spellings are left alone, because `HeadNode` is a type of device even if a host is called `headnode`.
  const spellings = new Set(names.flatMap(name => [name, name.toLowerCase(), name.toUpperCase()]));
  const patterns = [...new Set([...spellings].map(patternOf))].toSorted((a, b) => b.length - a.length);
  const hosts = new RegExp(`(?<![a-zA-Z0-9])(${patterns.join('|')})((?:\\.[a-z][\\w-]*)*)(?![a-zA-Z0-9])`, 'g');
  return text =>
    text.replaceAll(hosts, (_, name: string, domain: string) => {
      const stem = stemOf(name.split('[')[0] ?? name);
      return `host${lettersOf(stems.indexOf(stem.toLowerCase()))}${name.slice(stem.length)}${domain && '.domain'}`;
    });
}

/** Matches a name, and if it ends in a number, also other numbers and ranges such as `node00[1-3]`. */
function patternOf(name: string): string {
  const stem = stemOf(name);
  return stem === name ? RegExp.escape(stem) : `${RegExp.escape(stem)}(?:\\d*\\[[\\d,-]+\\]|\\d+)`;
}
