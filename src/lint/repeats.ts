import type { Code } from '../core/codes.ts';
import type { Diagnostic } from '../core/diagnostic.ts';
import { NAME_INVENTORY } from '../language/hints/foreign-names.ts';
import { isNearMiss } from './severity/slips.ts';

/**
 * For each code, extracts the cause by which repeated warnings are grouped. Warnings of other codes are reported
 * individually.
 */
const causes: Partial<Record<Code, (warning: Diagnostic) => string | undefined>> = {
  unsupported: ({ cause, hint, message }) => (cause === 'file-not-found' ? hint : message),
  'type-mismatch': ({ message }) => message,
  'expression-syntax': ({ message }) => message,
  'not-checked': causeOfMissing,
  'outside-file': () => '',
  'encrypted-value': ({ message }) => message,
  'boolean-string': () => '',
  'command-for-module': ({ hint }) => hint,
  'unmasked-secret': ({ hint }) => hint,
  'invalid-inventory': ({ hint, message }) => hint ?? message,
  'undefined-name': causeOfUndefined,
  'invalid-value': ({ variant, message }) => (variant === 'idle-become-method' ? variant : message),
  'unknown-handler': ({ message }) => message,
  'unknown-parameter': ({ message }) => message,
  'missing-parameter': ({ message }) => message,
  'unknown-keyword': ({ message }) => message,
  'unknown-attribute': ({ message }) => message,
  'file-not-found': causeOfMissing,
  'unknown-module': causeOfMissing,
  'unknown-filter': causeOfMissing,
  'unknown-test': causeOfMissing,
  'unset-register': ({ message }) => message,
};

/**
 * Returns the grouping key for an undefined variable. Variables that resemble no defined one share a key, because they
 * probably all come from an inventory or `-e`.
 */
function causeOfUndefined({ absent, hint, message }: Diagnostic): string {
  const isFromOutside = absent !== undefined && (hint === undefined || hint === NAME_INVENTORY);
  return isFromOutside ? 'outside' : message;
}

/** Roles, modules and plugins that resemble no known one probably all come from a dependency that is not installed. */
function causeOfMissing(finding: Diagnostic): string {
  const { absent, plugin, variant, message } = finding;
  if (absent?.kind === 'role') return 'role';
  if ((absent?.kind === 'module' || plugin) && !isNearMiss(finding)) return plugin ? 'plugin' : 'module';
  return variant === 'expected-file' ? variant : message;
}

/** The maximum number of names that a hint lists. */
const MAX_NAMES = 10;

function causeOf(finding: Diagnostic): string | undefined {
  const cause = finding.severity === 'warning' ? causes[finding.code]?.(finding) : undefined;
  return cause === undefined ? undefined : `${finding.code} ${cause}`;
}

/**
 * Collapses the warnings with one cause, such as a style issue or a missing inventory, into the first one, which then
 * states how many follow.
 */
export function withoutRepeats(findings: readonly Diagnostic[]): readonly Diagnostic[] {
  const shown = new Map<Diagnostic, readonly Diagnostic[]>();
  for (const [cause, alike] of Map.groupBy(findings, causeOf)) {
    if (cause === undefined || alike.length === 1) continue;
    const first = alike.reduce((one, other) => (isAbove(other, one) ? other : one));
    const others = alike.filter(one => one !== first);
    // Warnings about one place say different things.
    if (first.span && others.every(({ span }) => span === first.span)) continue;
    for (const other of others) shown.set(other, []);
    shown.set(first, [{ ...first, hint: hintOf(first, others) }]);
  }
  return findings.flatMap(finding => shown.get(finding) ?? finding);
}

const isAbove = ({ span: a }: Diagnostic, { span: b }: Diagnostic): boolean =>
  a !== undefined && a.source.name === b?.source.name && a.start < b.start;

function hintOf({ code, message, hint }: Diagnostic, others: readonly Diagnostic[]): string {
  const places = `${others.length} more ${others.length === 1 ? 'place' : 'places'}`;
  if (code === 'boolean-string') return `${hint}, here and in ${places}: quorate lint --fix`;
  const nameOf = ({ absent, plugin, message: text }: Diagnostic) => {
    const missing = absent ?? plugin;
    return missing ? `\`${missing.name}\`` : (/^`[\w -]+`/.exec(text) ?? []);
  };
  const names = [...new Set(others.filter(one => one.message !== message).flatMap(nameOf))];
  const listed = [...names.slice(0, MAX_NAMES), ...(names.length > MAX_NAMES ? ['…'] : [])].join(', ');
  const repeated = names.length > 0 ? `the same in ${places}, also for ${listed}` : `the same in ${places}`;
  return hint === undefined ? repeated : `${hint}; ${repeated}`;
}
