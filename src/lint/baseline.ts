import { codes } from '../core/codes.ts';
import type { Diagnostic, Outcome } from '../core/diagnostic.ts';
import type { Source } from '../core/source.ts';
import { childOf, type Node, startOf, textsIn } from '../language/syntax/document.ts';
import { Findings } from '../language/syntax/findings.ts';
import { parseYaml } from '../language/syntax/yaml.ts';
import { baselineFingerprint, fingerprint } from './fingerprint.ts';
import { currentCode, rulesOfOlderBaselines } from './older-baselines.ts';
import { type JudgedFinding, mayHideFindings } from './report.ts';
import { isParseError } from './severity/doubts.ts';
import { reportedCode } from './severity/severity.ts';

/**
 * A finding in the baseline, with the number of times it occurs. `path` is relative to the baseline's folder; `message`
 * is for people who read the file.
 */
interface BaselineFinding {
  readonly code: string;
  readonly path: string;
  readonly fingerprint: string;
  readonly count: number;
  readonly message: string;
}

/** The findings that existed when a team started to lint, so that only new ones count. */
export interface Baseline {
  /** The codes that lint could report when the baseline was written. */
  readonly rules: readonly string[];
  readonly entries: readonly { readonly known: BaselineFinding; readonly node: Node }[];
}

/** Converts a file name, as in messages, to the path relative to the baseline's folder. */
export type RelativePath = (name: string) => string;

/**
 * The version of the baseline format. In version 1, a fingerprint also depended on the message. Version 3 added the
 * list of rules.
 */
const VERSION = 3;

const allCodes = Object.keys(codes);

/** The codes that lint can report: all but those that need hosts, inputs or a run. */
const currentRules: readonly string[] = [
  ...allCodes.slice(0, allCodes.indexOf('task-failed')),
  'untrusted-file',
  ...allCodes.slice(allCodes.indexOf('invalid-config')),
]
  .filter(code => !['unknown-node', 'no-hosts', 'host-count', 'unknown-tag'].includes(code))
  .toSorted();

const REWRITE = 'write a new one with `quorate lint --write-baseline`';

/** Parses a baseline, which is JSON, with the YAML parser. Reports `yaml-syntax` and `invalid-config`. */
export function readBaseline(source: Source): Outcome<Baseline> {
  const { value, diagnostics } = parseYaml(source);
  if (diagnostics.length > 0) return { diagnostics };
  const found = new Findings();
  const version = value && at(value, 'version');
  const rules = version === VERSION ? rulesIn(childOf(value, 'rules')) : rulesOfOlderBaselines.get(version);
  const list = childOf(value, 'findings');
  if (!rules || list?.kind !== 'list') {
    found.error(
      'invalid-config',
      value?.span ?? startOf(source),
      `${source.name} is not a baseline of version 1 to ${VERSION}`,
      {
        hint: REWRITE,
      },
    );
    return { diagnostics: found.diagnostics };
  }
  const entries = list.items.flatMap(node => {
    const known = parseFinding(node);
    if (!known)
      found.error('invalid-config', node.span, 'this is not a valid finding of a baseline', { hint: REWRITE });
    return known ? [{ known, node }] : [];
  });
  return found.diagnostics.length > 0
    ? { diagnostics: found.diagnostics }
    : { value: { rules, entries }, diagnostics: [] };
}

function rulesIn(node: Node | undefined): readonly string[] | undefined {
  return node?.kind === 'list' ? textsIn(node)?.map(({ value }) => value) : undefined;
}

function parseFinding(node: Node): BaselineFinding | undefined {
  const [code, path, print, message] = ['code', 'path', 'fingerprint', 'message'].map(key => at(node, key));
  const count = at(node, 'count');
  if (typeof code !== 'string' || typeof path !== 'string' || typeof message !== 'string') return undefined;
  // Without quotes, YAML would read a fingerprint that consists of digits as a number.
  if (typeof print !== 'string' || typeof count !== 'number' || !(count >= 1)) return undefined;
  return { code, path, fingerprint: print, count, message };
}

function at(node: Node, key: string) {
  const value = childOf(node, key);
  return value?.kind === 'scalar' ? value.value : undefined;
}

/**
 * Creates a baseline of all unsuppressed findings, and returns its text and their count. `left` holds the findings that
 * cannot be in a baseline, such as parse errors. `others` are the old baseline's entries for files that were not
 * checked.
 */
export function createBaseline(
  judged: readonly JudgedFinding[],
  relative: RelativePath,
  others: readonly BaselineFinding[] = [],
  rules: readonly string[] = currentRules,
): { readonly text: string; readonly count: number; readonly left: readonly JudgedFinding[] } {
  const known = new Map<string, BaselineFinding>();
  const left: JudgedFinding[] = [];
  for (const one of judged) {
    const { finding, suppressed } = one;
    if (suppressed || !canBeInBaseline(finding)) {
      left.push(one);
      continue;
    }
    const { code, message } = finding;
    const place = { code, path: relative(finding.span?.source.name ?? ''), fingerprint: baselineFingerprint(finding) };
    const key = keyOf(place);
    known.set(key, { ...place, count: (known.get(key)?.count ?? 0) + 1, message });
  }
  const count = [...known.values()].reduce((sum, one) => sum + one.count, 0);
  const findings = [...known.values(), ...others].toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  return { text: `${JSON.stringify({ version: VERSION, rules, findings }, undefined, 2)}\n`, count, left };
}

/**
 * Marks the findings that are in the baseline, and reports its entries for `checked` files that no longer occur
 * (`obsolete-baseline`). Warnings of rules that are newer than the baseline are exempt.
 */
export function applyBaseline(
  judged: readonly JudgedFinding[],
  { entries, rules }: Baseline,
  relative: RelativePath,
  checked: (path: string) => boolean,
): readonly JudgedFinding[] {
  const left = new Map(entries.map(({ known }) => [keyOf(known), known.count]));
  const byPlace = Map.groupBy(entries, ({ known }) => JSON.stringify([known.path, currentCode(known.code)]));
  const marked = judged.map((one): JudgedFinding => {
    if (one.suppressed || !canBeInBaseline(one.finding)) return one;
    const { code, span } = one.finding;
    const path = relative(span?.source.name ?? '');
    const nearby = byPlace.get(JSON.stringify([path, code])) ?? [];
    const key = possibleKeys(one.finding, path, nearby).find(it => (left.get(it) ?? 0) > 0);
    if (key === undefined) return one;
    left.set(key, (left.get(key) ?? 0) - 1);
    return { ...one, suppressed: { kind: 'baseline' } };
  });
  const obsolete = new Findings();
  // Errors can hide other findings, so no baseline entry is reported as obsolete while there are any.
  const hidden = mayHideFindings(marked);
  for (const { known, node } of hidden ? [] : entries) {
    const count = left.get(keyOf(known)) ?? 0;
    if (count === 0 || !checked(known.path)) continue;
    const times = count === 1 ? '' : `, ${count} times`;
    obsolete.warning(
      'obsolete-baseline',
      node.span,
      `${known.path} no longer has this finding${times}: ${known.message}`,
      {
        hint: REWRITE,
      },
    );
  }
  const isNewer = (finding: Diagnostic): boolean =>
    finding.severity === 'warning' && !rules.includes(reportedCode(finding));
  // A finding can also be gone because a newer release is more precise.
  const isOutdated = currentRules.some(code => !rules.includes(code));
  return [
    ...marked.map(one => (!one.suppressed && isNewer(one.finding) ? { ...one, isExempt: true } : one)),
    ...obsolete.diagnostics.map(finding => ({ finding, isExempt: isOutdated })),
  ];
}

/**
 * Yields the keys under which a baseline may list a finding. A version 1 entry stores the message that its fingerprint
 * was computed from, so it still matches after the wording has changed. Such entries are carried over to a new baseline
 * until their files are checked.
 */
function* possibleKeys(finding: Diagnostic, path: string, nearby: Baseline['entries']): Generator<string> {
  const { code } = finding;
  yield keyOf({ code, path, fingerprint: baselineFingerprint(finding) });
  yield keyOf({ code, path, fingerprint: fingerprint(finding) });
  for (const { known } of nearby) yield keyOf({ ...known, fingerprint: fingerprint({ ...finding, ...known }) });
}

function canBeInBaseline(finding: Diagnostic): boolean {
  return finding.span !== undefined && finding.code !== 'obsolete-baseline' && !isParseError(finding);
}

const keyOf = ({ code, path, fingerprint }: Pick<BaselineFinding, 'code' | 'path' | 'fingerprint'>): string =>
  JSON.stringify([path, code, fingerprint]);
