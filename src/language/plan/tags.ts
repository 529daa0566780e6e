import { type Diagnostic, withHint } from '../../core/diagnostic.ts';
import { type Step, sectionsOf, stepsOf } from '../../core/plan.ts';
import type { Value } from '../../core/value.ts';
import { nearMiss } from '../hints/did-you-mean.ts';

/** The values of `--tags` and `--skip-tags`. An empty `tags` selects everything that is not tagged `never`. */
export interface Selection {
  readonly tags: readonly string[];
  readonly skip: readonly string[];
}

const special = new Set(['all', 'tagged', 'untagged', 'always', 'never']);

/**
 * Filters tasks by tags, as Ansible does. A task tagged `always` is kept unless it is skipped, and a task tagged
 * `never` is dropped unless one of its tags is requested. Blocks and includes that become empty are dropped too.
 */
export function selectSteps(steps: readonly Step[], selection: Selection, isInRole = false): readonly Step[] {
  return steps.flatMap(step => selectStep(step, selection, isInRole) ?? []);
}

function selectStep(step: Step, selection: Selection, isInRole: boolean): Step | undefined {
  switch (step.kind) {
    case 'task':
    case 'flush':
    case 'end':
    case 'clear':
      return isSelected(step.tags, selection) ? step : undefined;
    case 'include': {
      if (step.mode === 'include' && !isSelected(step.tags, selection)) return undefined;
      const { late } = step;
      if (late) {
        const read = (name: Value) => selectSteps(late.read(name), selection);
        return isSelected(step.tags, selection) ? { ...step, late: { ...late, read } } : undefined;
      }
      const body = selectSteps(step.body, selection, isInRole || step.role !== undefined);
      // Even without tasks, an include can expose variables, register a result, or make its role count as run.
      const hasEffect = step.exposes || step.register !== undefined || isInRole;
      const isNeeded = body.length > 0 || (step.mode === 'include' && hasEffect);
      return isNeeded ? { ...step, body } : undefined;
    }
    case 'block': {
      const body = selectSteps(step.body, selection, isInRole);
      const rescue = body.length > 0 ? selectSteps(step.rescue, selection, isInRole) : [];
      const always = selectSteps(step.always, selection, isInRole);
      return body.length + always.length > 0 ? { ...step, body, rescue, always } : undefined;
    }
  }
}

function isSelected(tags: readonly string[], { tags: wanted, skip }: Selection): boolean {
  const has = (tag: string): boolean => {
    if (tag === 'all') return true;
    if (tag === 'tagged') return tags.some(t => !special.has(t));
    return tag === 'untagged' ? !tags.some(t => !special.has(t)) : tags.includes(tag);
  };
  if (skip.some(tag => (tag === 'all' ? !tags.includes('always') : has(tag)))) return false;
  if (tags.includes('never')) return wanted.some(tag => (tag === 'never' || !special.has(tag)) && has(tag));
  return wanted.length === 0 || tags.includes('always') || wanted.some(has);
}

/** Reports includes that have a requested tag although none of their tasks has it. */
export function emptyIncludes(steps: readonly Step[], selection: Selection): readonly Diagnostic[] {
  const { tags } = selection;
  return steps.flatMap((step): readonly Diagnostic[] => {
    if (step.kind === 'block') return emptyIncludes(sectionsOf(step), selection);
    if (step.kind !== 'include' || step.late) return [];
    const own = tags.find(tag => step.tags.includes(tag));
    const isEmpty = own !== undefined && step.mode === 'include' && isSelected(step.tags, selection);
    if (!isEmpty || selectSteps(step.body, selection).length > 0) return emptyIncludes(step.body, selection);
    const message = `this include has the tag \`${own}\`, but no task inside has it, so none of them runs`;
    const hint = `give it to them too: \`apply: { tags: ${own} }\``;
    return [{ code: 'unknown-tag', severity: 'warning', message, span: step.span, hint }];
  });
}

/**
 * Reports requested tags that no task has. Ansible ignores them, since playbooks often share a tag list. A likely typo
 * is an error, because the wrong tasks would run.
 */
export function unknownTags(steps: readonly Step[], { tags, skip }: Selection): readonly Diagnostic[] {
  const known = new Set(stepsOf(steps).flatMap(step => step.tags));
  return [...new Set([...tags, ...skip])]
    .filter(tag => !special.has(tag) && !known.has(tag))
    .map((tag): Diagnostic => {
      const meant = nearMiss(tag, known);
      const hint = meant ?? (known.size > 0 ? `there are ${[...known].join(', ')}` : 'no task has a tag');
      const severity = meant === undefined ? 'warning' : 'error';
      return { code: 'unknown-tag', severity, message: `no task has the tag \`${tag}\``, ...withHint(hint) };
    });
}
