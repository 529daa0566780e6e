// Supports ansible-lint's `# noqa: RULE RULE[TAG]` comments. As in ansible-lint, a comment applies to the whole task
// that contains it.
import type { Code } from '../core/codes.ts';
import type { Diagnostic, Variant } from '../core/diagnostic.ts';
import { positionOf, type Source } from '../core/source.ts';
import type { Node } from '../language/syntax/document.ts';
import { parseYaml } from '../language/syntax/yaml.ts';
import { commentsOf } from './comments.ts';

/** Findings that correspond to a rule of ansible-lint. */
interface Counterpart {
  /** The name of the ansible-lint rule, followed by its former names. */
  readonly rules: readonly string[];
  readonly codes: readonly Code[];
  /** Restricts the match, if our code covers more than the ansible-lint rule. */
  readonly variants?: readonly Variant[];
}

const counterparts: readonly Counterpart[] = [
  { rules: ['args[module]'], codes: ['unknown-parameter', 'missing-parameter'] },
  {
    rules: ['args[module]'],
    codes: ['invalid-value'],
    variants: ['parameter', 'unknown-state', 'undocumented-parameter'],
  },
  { rules: ['command-instead-of-module', '303'], codes: ['command-for-module'] },
  { rules: ['jinja[invalid]'], codes: ['expression-syntax', 'unknown-filter', 'unknown-test', 'type-mismatch'] },
  {
    rules: ['load-failure[not-found]', 'syntax-check[missing-file]', 'missing-import', '505'],
    codes: ['file-not-found'],
  },
  { rules: ['no-jinja-when', '102'], codes: ['expression-syntax'], variants: ['braces-in-condition'] },
  { rules: ['no-log-password'], codes: ['secret-in-command', 'unmasked-secret'] },
  { rules: ['partial-become[task]', '501'], codes: ['invalid-value'], variants: ['idle-become-user'] },
  { rules: ['risky-file-permissions', '208'], codes: ['readable-secret'] },
  { rules: ['risky-octal', '202'], codes: ['invalid-value'], variants: ['decimal-mode'] },
  { rules: ['run-once[task]'], codes: ['invalid-value'], variants: ['idle-run-once'] },
  { rules: ['syntax-check[unknown-module]'], codes: ['unknown-module'] },
  {
    rules: ['var-naming[no-reserved]', 'var-naming[read-only]', 'var-naming[pattern]', 'var-naming[no-keyword]'],
    codes: ['invalid-value'],
    variants: ['invalid-name'],
  },
  { rules: ['yaml[key-duplicates]'], codes: ['yaml-syntax'], variants: ['duplicate-key'] },
  { rules: ['yaml[truthy]'], codes: ['boolean-string'] },
];

interface Noqa {
  readonly rules: readonly string[];
  readonly lines: Lines;
}

type Lines = readonly [first: number, last: number];

/**
 * Builds a function that returns the reason, such as `noqa: yaml[truthy]`, if a comment in these files suppresses a
 * finding.
 */
export function noqaComments(sources: readonly Source[]): (finding: Diagnostic) => string | undefined {
  const files = new Map(sources.filter(({ text }) => text.includes('noqa')).map(source => [source.name, source]));
  const parsed = new Map<Source, readonly Noqa[]>();
  return finding => {
    const { span } = finding;
    const source = span && files.get(span.source.name);
    const rules = source ? rulesFor(finding) : [];
    if (!source || rules.length === 0) return undefined;
    const comments = parsed.get(source) ?? noqaIn(source);
    parsed.set(source, comments);
    const { line } = positionOf(span.source, span.start);
    const around = comments.filter(({ lines: [first, last] }) => line >= first && line <= last);
    const rule = around.flatMap(comment => comment.rules).find(written => rules.includes(written));
    return rule === undefined ? undefined : `noqa: ${rule}`;
  };
}

/** Returns the ansible-lint rule names that suppress a finding. A rule name without a tag covers all of its tags. */
function rulesFor({ code, variant }: Diagnostic): readonly string[] {
  return counterparts
    .filter(one => one.codes.includes(code) && (one.variants?.some(listed => listed === variant) ?? true))
    .flatMap(({ rules }) => rules.flatMap(rule => [rule, rule.replace(/\[.*/, '')]));
}

function noqaIn(source: Source): readonly Noqa[] {
  const { value } = parseYaml(source);
  const tasks = (value ? tasksIn(value) : []).map(linesOf);
  return commentsOf(source).flatMap(({ text, lines }) => {
    const [, written] = /# ?noqa[:\s](.*)/.exec(text) ?? [];
    if (written === undefined) return [];
    // Outer tasks are listed before nested ones, so the last match is the innermost task.
    const task = tasks.findLast(([first, last]) => lines[0] >= first && lines[0] <= last);
    return { rules: written.trim().split(/[\s,]+/), lines: task ?? lines };
  });
}

const LISTS_OF_TASKS = ['tasks', 'pre_tasks', 'post_tasks', 'handlers', 'roles', 'block', 'rescue', 'always', 'undo'];

function tasksIn(list: Node): readonly Node[] {
  return (list.kind === 'list' ? list.items : []).flatMap(item => {
    if (item.kind !== 'map') return [];
    const inside = item.entries.flatMap(({ key, value }) => (LISTS_OF_TASKS.includes(key) ? tasksIn(value) : []));
    const isPlay = item.entries.some(({ key }) => key === 'hosts');
    return isPlay ? inside : [item, ...inside];
  });
}

function linesOf({ span: { source, start, end } }: Node): Lines {
  const length = source.text.slice(start, end).trimEnd().length;
  return [positionOf(source, start).line, positionOf(source, start + length).line];
}
