import type { StampedEvent } from '../../core/event.ts';
import { isFinal } from '../../core/recorded-run.ts';

/** The name of a handler, and a host on which it was notified. */
export interface HandlerOnHost {
  readonly handler: string;
  readonly host: string;
}

/** The handlers that a run completed, and those that were still pending when it ended or was killed. */
export interface HandlersOfRun {
  readonly done: readonly HandlerOnHost[];
  readonly pending: readonly HandlerOnHost[];
}

export function handlersOf(events: readonly StampedEvent[]): HandlersOfRun {
  const handlerTasks = new Set<string>();
  const done = new Map<string, HandlerOnHost>();
  const pending = new Map<string, HandlerOnHost>();
  for (const event of events) {
    if (event.type === 'task-started' && event.handler) handlerTasks.add(event.task);
    if (event.type !== 'ended') continue;
    const { where, status, notified = [] } = event;
    const { host, name, item } = where;
    // The items of a loop end before the task does.
    if (item === undefined && handlerTasks.has(where.task) && isFinal(status)) {
      pending.delete(keyOf({ handler: name, host }));
      done.set(keyOf({ handler: name, host }), { handler: name, host });
    }
    for (const handler of notified) pending.set(keyOf({ handler, host }), { handler, host });
  }
  return { done: [...done.values()], pending: [...pending.values()] };
}

export const keyOf = ({ handler, host }: HandlerOnHost): string => JSON.stringify([handler, host]);
