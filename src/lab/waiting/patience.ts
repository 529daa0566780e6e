// Waits for the hosts of a lab as long as they make progress. A fixed time limit would be too short on a busy machine.
import type { Machine } from '../machine.ts';

/** The pause between two checks is a tenth of the wait so far, within these limits. */
const PAUSE_MS = { least: 100, most: 2000 };
const REPORT_EVERY_MS = 15_000;
/** Listing the processes of a lab is costly, so it is done at most this often. */
const SAMPLE_MS = 2000;
/** A process in an endless loop also seems to work, so no step may take longer than this many times the patience. */
const LONGEST_FACTOR = 15;

export interface Progress<Host> {
  /** How long the lab may be idle in all, counted from the last host that became ready. */
  readonly patienceMs: number;
  isReady(host: Host, waitedMs: number): Promise<boolean>;
  /** True if a process of the lab is running, or is waiting for a processor or the disk. */
  isWorking(): Promise<boolean>;
  report(late: readonly Host[]): void;
}

/** Returns the hosts that were still not ready when the progress ended. */
export async function waitWhileProgressing<Host>(
  machine: Pick<Machine, 'nowMs' | 'sleep' | 'signal'>,
  hosts: readonly Host[],
  { patienceMs, isReady, isWorking, report }: Progress<Host>,
): Promise<readonly Host[]> {
  const startedMs = machine.nowMs();
  let late = hosts;
  let progressedMs = startedMs;
  let sampledMs = startedMs;
  let reportedMs = startedMs;
  let idleMs = 0;
  for (;;) {
    const answers = await Promise.all(late.map(host => isReady(host, machine.nowMs() - startedMs)));
    late = late.filter((_, index) => !answers[index]);
    if (late.length === 0) return late;
    // The processes of the checks have ended after this pause, so they are not taken for work of the hosts.
    await machine.sleep(Math.min(Math.max((machine.nowMs() - startedMs) / 10, PAUSE_MS.least), PAUSE_MS.most));
    machine.signal.throwIfAborted();
    const nowMs = machine.nowMs();
    if (nowMs - reportedMs >= REPORT_EVERY_MS) {
      report(late);
      reportedMs = nowMs;
    }
    if (answers.includes(true)) {
      progressedMs = nowMs;
      sampledMs = nowMs;
      idleMs = 0;
    } else if (nowMs - sampledMs >= SAMPLE_MS) {
      if (!(await isWorking())) idleMs += nowMs - sampledMs;
      sampledMs = nowMs;
    }
    if (idleMs > patienceMs || nowMs - progressedMs > LONGEST_FACTOR * patienceMs) return late;
  }
}
