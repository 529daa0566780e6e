// Parses BCM's exclude lists, which name the paths that provisioning leaves alone. They use rsync's filter rules.

interface Rule {
  readonly excludes: boolean;
  /** The pattern's path components, in which `**` stands for any number of components. */
  readonly components: readonly string[];
  readonly onlyDirectories: boolean;
}

export interface ExcludeList {
  readonly rules: readonly Rule[];
  /** The lines that are neither a comment nor a rule that quorate understands. */
  readonly unknownLines: readonly string[];
}

/** This prefix only decides whether a missing path is copied from the image. An existing one is kept either way. */
const NO_NEW_FILES = 'no-new-files:';

export function parseExcludeList(lines: readonly string[]): ExcludeList {
  const rules: Rule[] = [];
  const unknownLines: string[] = [];
  for (const line of lines.map(text => text.trim()).filter(text => text !== '' && !text.startsWith('#'))) {
    const rule = parseRule(line.startsWith(NO_NEW_FILES) ? line.slice(NO_NEW_FILES.length).trim() : line);
    if (rule) rules.push(rule);
    else unknownLines.push(line);
  }
  return { rules, unknownLines };
}

function parseRule(line: string): Rule | undefined {
  if (!/^[-+] /.test(line) || /[[\\]/.test(line)) return undefined;
  const pattern = line.slice(2).replace(/\/\*\*\*$/, '/');
  const parts = pattern.split('/').filter(part => part !== '');
  // Of the patterns in which `**` crosses a slash, only those that end with it are common.
  const isSupported = (part: string, index: number): boolean =>
    !part.includes('**') || (index === parts.length - 1 && part.indexOf('**') === part.length - 2);
  if (parts.length === 0 || !parts.every(isSupported)) return undefined;
  return {
    excludes: line.startsWith('-'),
    components: pattern.startsWith('/') ? parts : ['**', ...parts],
    onlyDirectories: pattern.endsWith('/'),
  };
}

/**
 * True if provisioning certainly leaves the file at this absolute path alone, or with a trailing slash all contents of
 * the directory. As in rsync, the first rule that matches a path decides, and an excluded directory keeps everything
 * below it.
 */
export function isExcluded({ rules, unknownLines }: ExcludeList, file: string): boolean {
  // An unknown rule that includes paths could cancel any other rule.
  if (unknownLines.some(line => !line.startsWith('- '))) return false;
  // Only a pattern with a wildcard can match the placeholder for any file in a directory.
  const names = (file.endsWith('/') ? `${file}\0` : file).split('/').filter(name => name !== '');
  return names.some((_, index) => {
    const isDirectory = index < names.length - 1;
    const path = names.slice(0, index + 1);
    return rules.find(rule => (isDirectory || !rule.onlyDirectories) && matchesPath(rule, path))?.excludes === true;
  });
}

function matchesPath({ components }: Rule, path: readonly string[]): boolean {
  const isAnchored = components[0] !== '**' || components.length === 1;
  const patterns = isAnchored ? components : components.slice(1);
  const matchesFrom = (start: number): boolean => {
    const names = path.slice(start);
    const fits = patterns.at(-1)?.endsWith('**') ? names.length >= patterns.length : names.length === patterns.length;
    return fits && patterns.every((pattern, index) => matchesName(pattern, names[index] ?? ''));
  };
  return isAnchored ? matchesFrom(0) : path.some((_, start) => matchesFrom(start));
}

/** Matches a name against a pattern with `*` and `?`. A regular expression could take exponential time for that. */
function matchesName(pattern: string, name: string): boolean {
  let ends: readonly number[] = [0];
  for (const sign of pattern) {
    const [first] = ends;
    if (first === undefined) return false;
    if (sign === '*') ends = Array.from({ length: name.length - first + 1 }, (_, offset) => first + offset);
    else ends = ends.filter(end => end < name.length && (sign === '?' || name[end] === sign)).map(end => end + 1);
  }
  return ends.includes(name.length);
}
