import type { Code } from '../../core/codes.ts';
import { type Diagnostic, type Hint, severityRank, type Variant, withHint } from '../../core/diagnostic.ts';
import type { Source, Span } from '../../core/source.ts';
import { describe, type Node } from './document.ts';

/** The length at which a message or hint is truncated. */
const LONGEST_SENTENCE = 1000;

interface More extends Pick<Diagnostic, 'variant' | 'related' | 'fix' | 'doubt' | 'absent' | 'module' | 'isMinor'> {
  readonly hint?: Hint | undefined;
}

/** Builds the warning for a file that is skipped because it is outside the linted paths. */
export function outsideFileWarning(path: string): Diagnostic {
  const message = `${path} was left out: it, or what it links to, lies outside of what is linted`;
  const hint = 'where it may be read, name its folder on the command line too';
  return { code: 'outside-file', severity: 'warning', message, hint, doubt: 'not-checked' };
}

/** Collects diagnostics and drops duplicates, since the same text can be analyzed several times. */
export class Findings {
  private readonly found = new Map<string, Diagnostic>();

  private readonly hidden: Span[] = [];

  private readonly causes = new Set<string>();

  get diagnostics(): readonly Diagnostic[] {
    const all = [...this.found.values()];
    if (this.hidden.length === 0) return all;
    const sources = new Map(this.hidden.map(({ source }) => [source, withoutSecrets(source, this.hidden)]));
    return all.map(d => {
      const source = d.span && sources.get(d.span.source);
      if (!d.span || !source) return d;
      const { fix, ...shown } = { ...d, span: { ...d.span, source } };
      return fix && !this.isHidden(fix.span) ? { ...shown, fix } : shown;
    });
  }

  /** True the first time that it is asked about a cause, so that a cause with many places is reported once. */
  isFirst(cause: string): boolean {
    if (this.causes.has(cause)) return false;
    this.causes.add(cause);
    return true;
  }

  /** Marks a span as secret, so that no diagnostic shows its text. */
  hide(span: Span): void {
    this.hidden.push(span);
  }

  private isHidden({ source, start, end }: Span): boolean {
    return this.hidden.some(one => one.source === source && one.start < end && start < one.end);
  }

  report(...diagnostics: readonly Diagnostic[]): void {
    for (const d of diagnostics) {
      const key = `${d.code} ${d.span?.source.name}:${d.span?.start} ${d.message}`;
      const before = this.found.get(key);
      // Keep the most severe duplicate: the same problem can be an error for one task and a warning for another.
      if (!before || severityRank(d) > severityRank(before)) this.found.set(key, ofReadableLength(d));
    }
  }

  error(code: Code, span: Span, message: string, { hint, ...more }: More = {}): void {
    this.report({ code, severity: 'error', message, span, ...more, ...withHint(hint) });
  }

  warning(code: Code, span: Span, message: string, { hint, ...more }: More = {}): void {
    this.report({ code, severity: 'warning', message, span, ...more, ...withHint(hint) });
  }

  /** Reports a construct that Ansible accepts but quorate cannot run. */
  unsupported(code: Code, span: Span, message: string, hint?: string): void {
    this.error(code, span, message, { hint, doubt: 'unsupported' });
  }

  /**
   * Reports an invalid value. If `isValidInAnsible` is set, it is marked as unsupported by quorate rather than wrong.
   */
  unusable(node: Node, what: string, wanted: string, isValidInAnsible: boolean): void {
    const doubt = isValidInAnsible ? 'unsupported' : undefined;
    this.error('invalid-value', node.span, `${what} must be ${wanted}, not ${describe(node)}`, { doubt });
  }

  /** Reports that `what` must be `wanted`, such as "a list of tasks", but is something else. */
  invalid(node: Node, what: string, wanted: string, hint?: Hint, variant?: Variant): void {
    this.error('invalid-value', node.span, `${what} must be ${wanted}, not ${describe(node)}`, { hint, variant });
  }
}

/** Returns the source with the hidden spans replaced by asterisks. */
function withoutSecrets(source: Source, hidden: readonly Span[]): Source {
  const stars = (text: string): string => text.replaceAll(/[^\n]/g, '*');
  const places = hidden.filter(one => one.source === source).toSorted((a, b) => a.start - b.start);
  let [text, at] = ['', 0];
  for (const { start, end } of places) {
    if (end <= at) continue;
    text += source.text.slice(at, Math.max(at, start)) + stars(source.text.slice(Math.max(at, start), end));
    at = end;
  }
  return { ...source, text: text + source.text.slice(at) };
}

/** Truncates the message and hint, which can quote text of any length. */
function ofReadableLength(d: Diagnostic): Diagnostic {
  const isLong = (text: string): boolean => text.length > LONGEST_SENTENCE;
  const cut = (text: string): string => (isLong(text) ? `${text.slice(0, LONGEST_SENTENCE)}…` : text);
  if (!isLong(d.message) && !isLong(d.hint ?? '')) return d;
  return { ...d, message: cut(d.message), hint: d.hint && cut(d.hint) };
}
