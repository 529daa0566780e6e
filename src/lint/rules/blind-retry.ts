import { orUndefined } from '../../core/limits/or-undefined.ts';
import type { Json } from '../../core/value.ts';
import { fillHoles, isHole } from '../../language/analysis/occurrences/static-values.ts';
import type { TaskOccurrence } from '../../language/analysis/occurrences/task-occurrence.ts';
import { occurrencesOf, type Rule } from '../rule.ts';

/** Warns about `retries` or `until` on an action that must run only once, because such an action is never retried. */
export const blindRetry: Rule = {
  code: 'blind-retry',
  severity: 'warning',
  *check(tasks) {
    for (const occurrence of occurrencesOf(tasks)) {
      const { task } = occurrence;
      const [until] = task.until;
      const requested = task.retries ?? until;
      if (!requested || task.module.kind !== 'act' || !mustRunOnce(occurrence)) continue;
      const keyword = task.retries ? 'retries' : 'until';
      yield {
        occurrence,
        span: requested.span,
        message: `\`${keyword}\` has no effect here: ${task.module.name} changes something that must happen only once`,
        hint: 'remove it, and wait for the result with a read-only task',
      };
    }
  },
};

/** Sample values that are substituted for expressions, to test whether a command could be read-only. */
const SAMPLES = ['x', '/x', 'https://x/', 'list'];

function mustRunOnce({ task, params, risks }: TaskOccurrence): boolean {
  const { module } = task;
  if (module.kind !== 'act') return false;
  // Commands that do not change the membership are retried, because `until` and `retries` declare that to be safe.
  if ((module.freeForm !== undefined || module.isOfAnsible) && risks.every(({ kind }) => kind !== 'membership'))
    return false;
  if (typeof params.repeatable === 'string') return false;
  const [program] = typeof params.cmd === 'string' ? params.cmd.trim().split(/\s+/) : listOrEmpty(params.argv);
  if (typeof program === 'string' && isHole(program)) return false;
  return SAMPLES.every(sample => {
    return orUndefined(() => module.repeat(withSample(params, sample)) === 'never') ?? false;
  });
}

function listOrEmpty(value: Json | undefined): readonly Json[] {
  return Array.isArray(value) ? value : [];
}

function withSample(params: Readonly<Record<string, Json>>, sample: string): Readonly<Record<string, Json>> {
  const fill = (value: Json): Json => {
    if (typeof value === 'string') return fillHoles(value, () => sample);
    return Array.isArray(value) ? value.map(fill) : value;
  };
  return Object.fromEntries(Object.entries(params).map(([key, value]) => [key, fill(value)]));
}
