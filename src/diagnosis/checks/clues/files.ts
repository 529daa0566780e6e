// Compares a file that was written on one member with the same file on the members where it was not.

import { writtenSinceHealth } from '../../evidence/closer-look.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers } from '../check.ts';
import { withoutOwnNames } from './differences.ts';

export interface ChangedFile {
  readonly path: string;
  /** Says how it differs from the file of the others. It is absent if it does not, or if that is unknown. */
  readonly differences?: string | undefined;
  /** True if it was compared, and no unknown difference was found. */
  readonly isAlike?: true;
}

const MOST_LINES = 2;
const LONGEST_LINE = 160;

export const describeFile = ({ path, differences }: ChangedFile, predicate = ''): string =>
  `${path}${predicate}${differences === undefined ? '' : ` (${differences})`}`;

/** Blank lines, comments and the order of lines do not count, and neither do the lines to which `isKnown` applies. */
export function compareFile(
  path: string,
  node: ExaminedNode,
  evidence: ClusterEvidence,
  isKnown: (line: string) => boolean,
): ChangedFile {
  const linesOn = ({ name }: ExaminedNode): readonly string[] | null | undefined => {
    const lines = evidence.closerLooks?.get(name)?.files.get(path);
    return lines && [...new Set(lines.filter(line => !/^\s*(#(?!!)|$)/.test(line)))];
  };
  const own = linesOn(node);
  const models = examinedMembers(evidence)
    .map(other => other.node)
    .filter(other => linesOn(other) !== undefined && !writtenSinceHealth(other, evidence).includes(path));
  const [model] = models;
  if (!own || !model) return { path };
  if (models.every(other => linesOn(other) === null)) {
    const aboutEtcd = own.filter(line => /etcd|23(79|80)\b/i.test(line));
    const shown = aboutEtcd.length > 0 || own.length > MOST_LINES ? aboutEtcd : own;
    return { path, differences: [`new, and only on ${node.name}`, ...quoted('it has', shown)].join('; ') };
  }
  const has = (one: ExaminedNode, line: string, source: ExaminedNode): boolean =>
    (linesOn(one) ?? []).some(other => other === line || withoutOwnNames(other, one) === withoutOwnNames(line, source));
  const added = own.filter(line => !isKnown(line) && !models.some(other => has(other, line, node)));
  const isExtended = (line: string): boolean => own.some(other => isKnown(other) && other.includes(line.trim()));
  const missing = (linesOn(model) ?? [])
    .filter(line => !isExtended(line))
    .filter(line => !isKnown(line) && !has(node, line, model) && models.every(other => has(other, line, model)))
    .map(line => (models.every(other => linesOn(other)?.includes(line)) ? line : withoutOwnNames(line, model)));
  const parts = own.length === 0 ? ['is empty'] : [...quoted('has', added), ...quoted('lacks', missing)];
  if (added.length + missing.length === 0) return { path, isAlike: true };
  const others = models.map(({ name }) => name).toSorted();
  return { path, differences: `unlike on ${others.join(', ')}, it ${parts.join(', and ')}` };
}

/** The quotes show blanks at the ends of a line, and escape control characters such as a carriage return. */
function quoted(verb: string, lines: readonly string[]): readonly string[] {
  if (lines.length === 0) return [];
  const shown = lines.slice(0, MOST_LINES).map(line => {
    const short =
      line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE / 4)} … ${line.slice((-LONGEST_LINE * 3) / 4)}` : line;
    return `"${short.replace(/\p{Cc}/gu, character => JSON.stringify(character).slice(1, -1))}"`;
  });
  const more = lines.length > MOST_LINES ? [`${lines.length - MOST_LINES} more`] : [];
  return [`${verb} ${[...shown, ...more].join(', ')}`];
}
