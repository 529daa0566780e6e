// Migrates the first line of older journals.
import type { Header } from './format.ts';

/** In 0.14.0, the shipped files read a host's address under a name that is now undefined. */
const OLD_ADDRESS = /(?<=hostvars\[item\]\.|hostvars, ')address\b/g;

export function currentHeader(header: Header): Header {
  const { about } = header;
  if (about.semantics === undefined) return header;
  const files = Object.entries(about.files).map(([path, text]) => [
    path,
    path.startsWith('playbooks/') ? text.replaceAll(OLD_ADDRESS, 'quorate_address') : text,
  ]);
  return { ...header, about: { ...about, files: Object.fromEntries(files) } };
}
