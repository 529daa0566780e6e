// Compares a file that was written on one member with the same file on the members where it was not.

import { writtenSinceHealth } from '../../evidence/closer-look.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers } from '../check.ts';
import { withoutOwnNames } from './differences.ts';

export interface ChangedFile {
  readonly path: string;
  /** Says whose file it differs from. It is absent if it does not differ, or if that is unknown. */
  readonly comparison?: string | undefined;
  /** The lines that only one side has. Any of them may hold a password, so they are searched but never shown. */
  readonly differingLines?: readonly string[];
  /** True if it was compared, and no unknown difference was found. */
  readonly isAlike?: true;
}

export const describeFile = ({ path, comparison }: ChangedFile, predicate = ''): string =>
  `${path}${predicate}${comparison === undefined ? '' : ` (${comparison})`}`;

/** Blank lines, comments and the order of lines do not count, and neither do the lines to which `isKnown` applies. */
export function compareFile(
  path: string,
  node: ExaminedNode,
  evidence: ClusterEvidence,
  isKnown: (line: string) => boolean,
): ChangedFile {
  const linesOn = ({ name }: ExaminedNode): readonly string[] | null | undefined => {
    const lines = evidence.closerLooks?.get(name)?.relatedFiles;
    return lines && [...new Set(lines.filter(line => !/^\s*(#(?!!)|$)/.test(line)))];
  };
  const own = linesOn(node);
  const models = examinedMembers(evidence)
    .map(other => other.node)
    .filter(other => linesOn(other) !== undefined && !writtenSinceHealth(other, evidence).includes(path));
  const [model] = models;
  if (!own || !model) return { path };
  if (models.every(other => linesOn(other) === null))
    return { path, comparison: `new, and only on ${node.name}`, differingLines: own };
  const has = (one: ExaminedNode, line: string, source: ExaminedNode): boolean =>
    (linesOn(one) ?? []).some(other => other === line || withoutOwnNames(other, one) === withoutOwnNames(line, source));
  const added = own.filter(line => !isKnown(line) && !models.some(other => has(other, line, node)));
  const isExtended = (line: string): boolean => own.some(other => isKnown(other) && other.includes(line.trim()));
  const missing = (linesOn(model) ?? [])
    .filter(line => !isExtended(line))
    .filter(line => !isKnown(line) && !has(node, line, model) && models.every(other => has(other, line, model)));
  if (added.length + missing.length === 0) return { path, isAlike: true };
  const others = models.map(({ name }) => name).toSorted();
  const comparison = `${own.length === 0 ? 'it is empty, unlike' : 'it differs from that'} on ${others.join(', ')}`;
  return { path, comparison, differingLines: [...added, ...missing] };
}
