import { executionKey, type RunEvent } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import type { Login } from '../../../core/inventory.ts';
import { isFinal, type RecordedRun } from '../../../core/recorded-run.ts';
import type { RunContext } from '../../interpreter/run-context.ts';
import { isInHandler } from '../../journal/positions.ts';
import type { Answers } from '../../run-deps.ts';
import { executionsDoneByHand } from './done-by-hand.ts';

/** The first event of a process that resumes a run. */
export function resumedEvent(
  about: Omit<RunEvent & { readonly type: 'resumed' }, 'type' | 'begunAtMs' | 'done' | 'underWay' | 'failed'>,
  run: RecordedRun,
  answers: Answers,
): RunEvent {
  const { begunAtMs, ended, former = [], interrupted: underWay, undoes, onlyHandlers } = run;
  const doneByHand = new Set(executionsDoneByHand(run, answers));
  const tasks = [...ended, ...former.filter(({ isKept }) => isKept)].filter(({ where }) => where.item === undefined);
  const interrupted = new Set(underWay.map(({ where }) => executionKey(where)));
  const failed = tasks
    .filter(record => !doneByHand.has(record))
    .filter(({ where, status }) => !isFinal(status) && !interrupted.has(executionKey(where)));
  if (undoes) return { type: 'resumed', ...about, begunAtMs, done: 0, underWay: [], failed: [], undoes };
  return {
    type: 'resumed',
    ...about,
    begunAtMs,
    done: tasks.filter(({ status, mustRunAgain }) => isFinal(status) && !mustRunAgain).length,
    underWay: underWay.map(({ where }) => where),
    failed: failed.map(({ where }) => where).filter(where => !onlyHandlers || isInHandler(where)),
  };
}

/**
 * Connects to every host with an interrupted change: a new connection first deals with the jobs that earlier processes
 * left running. Throws Failure `unreachable` if a host is unreachable, because its job could conflict with the next
 * changes.
 */
export async function settleInterruptedChanges({ deps, connections }: RunContext): Promise<void> {
  const interrupted = deps.recordedRun?.interrupted ?? [];
  await Promise.all(
    [...new Set(interrupted.map(({ where }) => JSON.stringify([where.on, where.as ?? {}])))].map(async key => {
      const [host, login]: [string, Login] = JSON.parse(key);
      try {
        await connections.to(host, login);
      } catch (error) {
        if (!(error instanceof Failure) || error.code !== 'unreachable') throw error;
        // BCM makes a head node active only when the other one is passive or powered off, so nothing runs there any
        // more.
        if (deps.recordedRun?.otherHeads?.includes(host)) return;
        const what = interrupted.find(({ where }) => where.on === host)?.where.name ?? '';
        throw new Failure(
          'unreachable',
          `${error.message}; “${what}” was interrupted there, so no other task is started`,
          {
            note: 'start the host; if it is gone for good, run the playbook again instead of resuming',
            cause: error,
          },
        );
      }
    }),
  );
}
