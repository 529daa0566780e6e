import type { Step } from '../../core/plan.ts';
import type { applyKeywords } from '../syntax/keywords.ts';
import type { KeywordMap } from '../syntax/parse-keywords.ts';
import { type Context, tagsOf } from './context.ts';
import { inherit } from './inherited.ts';
import { moduleDefaultsIn } from './modules/module-defaults.ts';

/** Analyzes the steps of an include, wrapped in its `apply` keywords as if they were in a block. */
export function withApply(
  context: Context,
  apply: KeywordMap<typeof applyKeywords> | undefined,
  id: string,
  inside: (context: Context) => readonly Step[],
): readonly Step[] {
  if (!apply) return inside(context);
  const { names } = context;
  const { vars = new Map(), when = [], tags: own, module_defaults } = apply.values;
  return names.within('block', vars, () => {
    names.checkConditions(when);
    const tags = tagsOf(context, own);
    const inherited = inherit(context, apply.values);
    const body = inside({ ...context, tags, inherited, moduleDefaults: moduleDefaultsIn(context, module_defaults) });
    return [
      { kind: 'block', id: `${id}.p`, span: apply.map.span, when, vars, tags, body, rescue: [], always: [], undo: [] },
    ];
  });
}
