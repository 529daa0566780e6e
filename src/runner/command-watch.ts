import type { Where } from '../core/event.ts';
import type { MembershipView } from '../core/guard.ts';
import { readMembership } from './membership.ts';
import { membersText } from './membership-tracker.ts';
import { Semaphore } from './parallel.ts';
import type { RunState } from './run-state.ts';
import { memberOn } from './steps/rolling-restart.ts';

/** A series ends with the first command that ends after this time, so that a warning does not come late. */
const SERIES_MS = 5_000;

/** Commands after which the members have not been read yet. */
interface Series {
  readonly names: Set<string>;
  readonly hosts: Set<string>;
  readonly startMs: number;
}

/** A command or a series, as messages name it. `on` is the name of a host only if the cause is known to be there. */
type Cause = Pick<Where, 'name' | 'on'>;

/**
 * Finds out what commands of unknown effect have done to the members. Reading these takes much longer than a typical command, so
 * consecutive commands share one comparison. Whatever relies on its result must call `compare` first.
 */
export class CommandWatch {
  /** Voters that commands have stopped, by member ID. */
  readonly stoppedVoters = new Map<string, Cause>();
  readonly #runState: RunState;
  readonly #turns = new Semaphore(1);
  /** The members before the commands, if the run has not read them yet. Resolves to undefined if they cannot be read. */
  #firstView: Promise<MembershipView | undefined> | undefined;
  #series: Series | undefined;

  constructor(runState: RunState) {
    this.#runState = runState;
  }

  /** Call before a command. Returns the function to call after it, whether it has succeeded or not. */
  async begin({ name, on }: Where): Promise<() => Promise<void>> {
    const { clock } = this.#runState.deps;
    await this.#baseline();
    const startMs = clock.now();
    return async () => {
      this.#series ??= { names: new Set(), hosts: new Set(), startMs };
      this.#series.names.add(name);
      this.#series.hosts.add(on);
      if (clock.now() - this.#series.startMs >= SERIES_MS) await this.compare();
    };
  }

  /**
   * Warns if the commands so far have changed the membership, and records the voters that they stopped. If they all ran on
   * `continuesOn`, their series goes on instead.
   */
  async compare(continuesOn?: string): Promise<void> {
    const turn = await this.#turns.acquire();
    try {
      const series = this.#series;
      if (!series || series.hosts.values().every(host => host === continuesOn)) return;
      this.#series = undefined;
      const before = await this.#baseline();
      if (before) this.#report(series, before, await readMembership(this.#runState));
      this.#firstView = undefined;
    } finally {
      turn.release();
    }
  }

  async #baseline(): Promise<MembershipView | undefined> {
    const { membership, deps } = this.#runState;
    const known = membership.get(deps.access)?.view;
    if (known) return known;
    this.#firstView ??= readMembership(this.#runState);
    return await this.#firstView;
  }

  #report({ names, hosts }: Series, before: MembershipView, after: MembershipView | undefined): void {
    const runState = this.#runState;
    const [name, on] = [anyOf(names), anyOf(hosts)];
    if (after) runState.membership.record(runState.deps.access, after, 'between');
    if (after && membersText(before) !== membersText(after)) {
      const message = `${name} on ${on} changed the membership: ${membersText(before)} → ${membersText(after)}`;
      runState.emit({ type: 'warning', message });
    }
    for (const id of healthyVoters(before).difference(healthyVoters(after))) {
      const ownHost = hosts.values().find(host => memberOn(host, before, runState)?.id === id);
      this.stoppedVoters.set(id, { name, on: ownHost ?? on });
    }
  }
}

/** The IDs of the healthy voters. */
export function healthyVoters(view: MembershipView | undefined): ReadonlySet<string> {
  const voters = view?.members.filter(({ role, health }) => role === 'voter' && health === 'healthy') ?? [];
  return new Set(voters.map(({ id }) => id));
}

/** `a`, `a or b`, `a, … or z` */
function anyOf([first = '', ...others]: Iterable<string>): string {
  return others.length === 0 ? first : `${first}${others.length > 1 ? ', …' : ''} or ${others.at(-1)}`;
}
