import type { ClusterCache } from '../../core/survey/cluster-cache.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { notePrompt } from '../../host/read-cache.ts';
import type { Prompts } from '../run-deps.ts';

/**
 * Wraps the prompts so that each one invalidates the read cache, because the user may have changed a host meanwhile.
 */
export function withCacheInvalidation({ ask, prompt, decide, step }: Prompts, cache: ClusterCache): Prompts {
  const wrap =
    <Args extends unknown[], Reply>(show: (...args: Args) => Promise<Reply>) =>
    (...args: Args): Promise<Reply> =>
      show(...args).finally(() => notePrompt(cache));
  return withoutUndefined({
    ask: ask && wrap(ask),
    prompt: prompt && wrap(prompt),
    decide: decide && wrap(decide),
    step: step && { ...step, ask: wrap(step.ask) },
  });
}
