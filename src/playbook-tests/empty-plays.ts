import type { StampedEvent } from '../core/event.ts';
import type { Plan } from '../core/plan.ts';
import { sourceText } from '../core/source.ts';
import type { Playbook } from '../language/analysis/analyze-playbook.ts';
import type { Assumption } from './assumptions.ts';

/** Returns the plays of a run that had no host. A play that the run never reached is not one of them. */
export function emptyPlays(
  { playbook, plan }: { readonly playbook: Playbook; readonly plan: Plan },
  events: readonly StampedEvent[],
): readonly Assumption[] {
  const started = new Set(events.flatMap(event => (event.type === 'play-started' ? [event.play] : [])));
  const isDone = events.some(event => event.type === 'run-ended' && event.outcome === 'done');
  const isPlanned = (id: string): boolean => plan.plays.some(play => play.id === id);
  return playbook.plays
    .filter(({ id, tasks }) => tasks.length > 0 && !started.has(id) && (isDone || !isPlanned(id)))
    .map(({ hosts }) => {
      const name = sourceText(hosts.span).replace(/^(["'])(.*)\1$/, '$2');
      return { kind: 'no-hosts', name, text: `the play for ${name}` };
    });
}
