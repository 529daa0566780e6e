import type { StampedEvent } from '../core/event.ts';
import { after } from '../core/timer.ts';
import { hostRanges, MOST_LINES } from './text/host-ranges.ts';

const FOLDED = ['recalled', 'decided', 'changing', 'settling', 'retry', 'ended'] as const;
type OfHost = Extract<StampedEvent, { readonly type: (typeof FOLDED)[number] }>;

/** Events of hosts are held back for at most this long. */
const HOLD_MS = 1_000;

/**
 * For runs on many hosts: combines the events of a task that would look the same but for the host, as one event of `node001..node200`.
 * `show` renders an event, and `write` receives the result.
 */
export class HostFolding {
  readonly #show: (event: StampedEvent) => string;
  readonly #write: (text: string) => void;
  readonly #held = new Map<string, OfHost[]>();
  #isActive = false;
  #cancelTimer = (): void => {};

  constructor(show: (event: StampedEvent) => string, write: (text: string) => void) {
    this.#show = show;
    this.#write = write;
  }

  event(event: StampedEvent): void {
    if (event.type === 'task-started') this.#isActive = event.hosts.length > MOST_LINES;
    if (this.#isActive && isOfHost(event) && event.where.on === event.where.host) {
      const key = this.#show({
        ...event,
        atMs: 0,
        where: withHost(event, ''),
        ...('durationMs' in event ? { durationMs: 0 } : {}),
      });
      if (this.#held.size === 0) this.#cancelTimer = after(HOLD_MS, () => this.#flush());
      const alike = this.#held.get(key);
      if (alike) alike.push(event);
      else this.#held.set(key, [event]);
      return;
    }
    if (event.type !== 'progress') this.#flush();
    this.#emit(event);
  }

  #flush(): void {
    this.#cancelTimer();
    for (const events of this.#held.values()) {
      const [first] = events;
      if (!first) continue;
      const where = withHost(first, hostRanges(events.map(event => event.where.host).toSorted()));
      const slowestMs = Math.max(...events.map(event => ('durationMs' in event ? event.durationMs : 0)));
      this.#emit({ ...first, where, ...('durationMs' in first ? { durationMs: slowestMs } : {}) });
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
