import type { RunEvent } from '../../core/event.ts';
import { type HandlerOnHost, isFinal } from '../../core/recorded-run.ts';

const keyOf = ({ handler, host }: HandlerOnHost): string => JSON.stringify([handler, host]);

/** Follows the events of a run to learn which handlers it has completed, and which it still owes. */
export class HandlerLog {
  readonly #done = new Map<string, HandlerOnHost>();
  readonly #pending = new Map<string, HandlerOnHost>();
  /** The handlers that have begun, by position. One with `run_once` has the hosts for which it runs. */
  readonly #begun = new Map<string, readonly string[]>();

  static of(events: readonly RunEvent[]): HandlerLog {
    const log = new HandlerLog();
    for (const event of events) log.add(event);
    return log;
  }

  get pending(): readonly HandlerOnHost[] {
    return [...this.#pending.values()];
  }

  hasRun(handler: HandlerOnHost): boolean {
    return this.#done.has(keyOf(handler));
  }

  add(event: RunEvent): void {
    if (event.type === 'task-started' && event.handler) this.#begun.set(event.task, event.once ? event.hosts : []);
    if (event.type === 'include-entered' && isHandler(event.step)) this.#complete(event.name, event.hosts);
    if (event.type === 'run-ended') this.#addEnd(event);
    if (event.type !== 'ended') return;
    const { where, status, notified = [] } = event;
    // An include that its condition skips has not begun.
    const served = this.#begun.get(where.task) ?? (isHandler(where.task) ? [] : undefined);
    // The items of a loop end before the task does.
    if (served && where.item === undefined && isFinal(status)) this.#complete(where.name, [where.host, ...served]);
    for (const handler of notified) this.#notify(handler, [where.host]);
  }

  /** The end of a process has the exact list, which also covers a handler that has failed inside its include. */
  #addEnd({ outcome, waiting, dropped }: Extract<RunEvent, { type: 'run-ended' }>): void {
    if (outcome === 'done') this.#pending.clear();
    for (const { handler, hosts } of dropped ?? [])
      for (const host of hosts) this.#pending.delete(keyOf({ handler, host }));
    for (const { handler, hosts } of waiting ?? []) this.#notify(handler, hosts);
  }

  #notify(handler: string, hosts: readonly string[]): void {
    for (const host of hosts) this.#pending.set(keyOf({ handler, host }), { handler, host });
  }

  #complete(handler: string, hosts: readonly string[]): void {
    for (const host of hosts) {
      this.#pending.delete(keyOf({ handler, host }));
      this.#done.set(keyOf({ handler, host }), { handler, host });
    }
  }
}

const isHandler = (position: string): boolean => /\.(?:r\d+)?h\d+$/.test(position);
