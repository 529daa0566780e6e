import { closestMatch } from 'leven';
import { risks } from '../core/risk-names.ts';
import { visibleLine } from '../core/visible.ts';
import type { Io } from '../io/io.ts';

/** Warns of each `--allow` that names no risk. It is not an error, because such a word accepts nothing. */
export function warnOfUnknownRisks(io: Io, allowed: readonly string[] = []): void {
  for (const name of allowed.filter(one => !Object.hasOwn(risks, one))) {
    const nearest = closestMatch(name.slice(0, 100), Object.keys(risks));
    io.err.write(`warning: --allow ${visibleLine(name)} names no risk, and has no effect\n`);
    io.err.write(`  → the nearest name is ${nearest}. To list them all: quorate doc risks\n`);
  }
}
