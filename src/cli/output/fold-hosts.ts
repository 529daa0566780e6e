import type { StampedEvent } from '../../core/event.ts';
import { after } from '../../core/timer.ts';
import { hostRanges } from '../../core/units/node-ranges.ts';
import { MAX_LINES } from './text/host-ranges.ts';

const FOLDED = ['recalled', 'decided', 'changing', 'settling', 'retry', 'ended'] as const;
type OfHost = Extract<StampedEvent, { readonly type: (typeof FOLDED)[number] }>;

/** Per-host events are buffered until none has arrived for this long, or until the task ends. */
const QUIET_MS = 2_000;
const LONGEST_HOLD_MS = 20_000;

/**
 * In runs on many hosts, merges a task's events that differ only in their host into one event for `node001..node200`.
 * `show` renders an event, and `write` receives the result.
 */
export class HostFolding {
  readonly #show: (event: StampedEvent) => string;
  readonly #write: (text: string) => void;
  readonly #held = new Map<string, OfHost[]>();
  #isActive = false;
  #count = 0;
  #cancelTimer = (): void => {};

  constructor(show: (event: StampedEvent) => string, write: (text: string) => void) {
    this.#show = show;
    this.#write = write;
  }

  event(event: StampedEvent): void {
    if (event.type === 'task-started') this.#isActive = event.hosts.length > MAX_LINES;
    if (this.#isActive && isOfHost(event) && event.where.on === event.where.host) {
      const key = this.#show({
        ...withoutValues(event),
        atMs: 0,
        where: withHost(event, ''),
        ...('durationMs' in event ? { durationMs: 0 } : {}),
      });
      this.#count += 1;
      if (this.#held.size === 0) this.#flushWhenQuiet(LONGEST_HOLD_MS);
      const alike = this.#held.get(key);
      if (alike) alike.push(event);
      else this.#held.set(key, [event]);
      return;
    }
    if (
      !['progress', 'watching', 'seen', 'examined', 'configuring', 'configured', 'api-servers', 'hidden-loop'].includes(
        event.type,
      )
    )
      this.#flush();
    this.#emit(event);
  }

  #flushWhenQuiet(restMs: number): void {
    const count = this.#count;
    this.#cancelTimer = after(QUIET_MS, () => {
      if (this.#count === count || restMs <= QUIET_MS) this.#flush();
      else this.#flushWhenQuiet(restMs - QUIET_MS);
    });
  }

  #flush(): void {
    this.#cancelTimer();
    for (const events of this.#held.values()) {
      const [first] = events;
      if (!first) continue;
      const where = withHost(first, hostRanges(events.map(event => event.where.host).toSorted()));
      const slowestMs = Math.max(...events.map(event => ('durationMs' in event ? event.durationMs : 0)));
      this.#emit({
        ...(events.length > 1 ? withoutValues(first) : first),
        where,
        ...('durationMs' in first ? { durationMs: slowestMs } : {}),
      });
    }
    this.#held.clear();
  }

  #emit(event: StampedEvent): void {
    const text = this.#show(event);
    if (text !== '') this.#write(text);
  }
}

const isOfHost = (event: StampedEvent): event is OfHost => FOLDED.some(type => type === event.type);

const withHost = ({ where }: OfHost, host: string): OfHost['where'] => ({ ...where, host, on: host });

/** Drops the values from the condition that skipped a task, because they differ from host to host. */
const withoutValues = (event: OfHost): OfHost =>
  event.type === 'ended' && event.condition ? { ...event, condition: { ...event.condition, values: {} } } : event;
