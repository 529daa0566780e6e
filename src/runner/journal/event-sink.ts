import { isDeepStrictEqual } from 'node:util';
import type { RunEvent, StampedEvent, View } from '../../core/event.ts';
import { Failure, messageOf } from '../../core/failure.ts';
import type { Clock } from '../../core/host.ts';
import type { DerivationListener } from '../../core/template.ts';
import type { Json } from '../../core/value.ts';
import type { LastingItems } from './lasting/lasting-items.ts';
import { withShortOutput } from './long-output.ts';
import { Mask } from './masking/mask.ts';
import { maskEvent } from './masking/mask-event.ts';
import { recordedEvent } from './user-values.ts';

/** The single channel through which a run emits events. */
export interface EventSink {
  /** Throws Failure `journal-failed` at the journal's first failure, and after that for each `changing` event. */
  emit(event: RunEvent): void;
  /** Resolves when the journal has all events so far on disk. Throws Failure `journal-failed`. */
  persisted(): Promise<void>;
  hasJournalFailed(): boolean;
  /** Returns how often the journal's storage has held the run up. */
  countPauses(): number;
  /** Masks this value in all events from now on. */
  hide(secret: Json): void;
  /** Tells the journal under which names the items of a loop outlast the run. */
  readonly nameItems: LastingItems['add'];
  /** Masks `to` from now on if `from` is secret. */
  readonly derived: DerivationListener;
  /** Returns the data with its secrets masked. */
  mask<T>(value: T): T;
  /** Call after the last event. Never throws. */
  close(): Promise<void>;
}

/** A write that takes this long outdates what the run has read before it. */
const PAUSE_MS = 5000;

/** A view that persists the events, such as the journal. */
type Recorder = View & { readonly persisted?: () => Promise<void>; readonly items?: LastingItems };

/**
 * Numbers, times and masks events, and passes them to the journal and then to the views. A view that throws is removed.
 * After a failure of the journal, no further changes are allowed. `last` is the number of the last event of earlier
 * processes of the run.
 */
export function createEventSink(
  clock: Clock,
  journal: Recorder | undefined,
  views: readonly View[],
  last = 0,
): EventSink {
  const mask = new Mask();
  const activeViews = new Set(views);
  let journalFailure: Failure | undefined;
  let sequence = last;
  let pauses = 0;
  let hasEnded = false;

  const show = (event: StampedEvent) => {
    const failed: string[] = [];
    for (const view of [...activeViews]) {
      try {
        view.event(event);
      } catch (error) {
        activeViews.delete(view);
        failed.push(messageOf(error));
      }
    }
    for (const why of failed) warn(`an output of the run failed and is ignored from now on: ${why}`);
  };

  const warn = (message: string) => {
    try {
      send({ type: 'warning', message });
    } catch {
      // The journal has just failed: the views have got the warning, and `journalFailure` stops the next change.
    }
  };

  const send = (event: RunEvent) => {
    // A read that nobody waits for may still report a stall.
    if (hasEnded && event.type === 'progress') return;
    hasEnded ||= event.type === 'run-ended';
    sequence += 1;
    const stamped: StampedEvent = { ...withoutSecrets(event, mask), sequence, atMs: clock.now() };
    let failure: Failure | undefined;
    if (journal && !journalFailure) {
      try {
        const recorded = recordedEvent(stamped);
        journal.event('cutInJournal' in recorded ? withShortOutput(recorded) : recorded);
        if (clock.now() - stamped.atMs >= PAUSE_MS) pauses += 1;
      } catch (error) {
        failure = fail(error);
      }
    } else if (event.type === 'changing') failure = journalFailure;
    // The change will not be made, so it must not be shown.
    if (failure && event.type === 'changing') throw failure;
    show(stamped);
    if (failure) throw failure;
  };

  const fail = (cause: unknown): Failure => {
    journalFailure ??= new Failure('journal-failed', `the journal could not be written: ${messageOf(cause)}`, {
      note: 'free space on its file system, or move the state directory and set QUORATE_STATE_DIR to its new place',
      cause,
    });
    return journalFailure;
  };

  return {
    emit: send,
    persisted: async () => {
      if (journalFailure) throw journalFailure;
      const startMs = clock.now();
      await journal?.persisted?.().catch((error: unknown) => {
        throw fail(error);
      });
      if (clock.now() - startMs >= PAUSE_MS) pauses += 1;
    },
    hasJournalFailed: () => journalFailure !== undefined,
    countPauses: () => pauses,
    hide: secret => mask.add(secret),
    nameItems: (loop, names) => journal?.items?.add(loop, mask.isEmpty ? names : new Map(mask.apply([...names]))),
    derived: (from, to) => mask.derive(from, to),
    mask: value => mask.apply(value),
    close: async () => {
      const closing = [...(journal ? [journal] : []), ...views].map(async view => await view.close?.());
      await Promise.allSettled(closing);
    },
  };
}

/** Masks the event. An incomplete result is marked as `withheld`, because a resume cannot use it. */
function withoutSecrets(event: RunEvent, mask: Mask): RunEvent {
  const masked = maskEvent(event, mask);
  if (event.type !== 'ended' || masked.type !== 'ended' || masked === event) return masked;
  const whole = isDeepStrictEqual(
    [event.kept ?? event.result, event.facts],
    [masked.kept ?? masked.result, masked.facts],
  );
  return whole ? masked : { ...masked, withheld: true };
}
