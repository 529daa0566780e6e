import { AnswerLost, Failure, Unreachable } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { readCommand } from '../../host/read-command.ts';
import { pause } from '../../host/retry.ts';
import { waitUntil } from '../../host/wait.ts';
import { seconds } from '../common/common-params.ts';

export const waitForConnection = observe({
  name: 'wait_for_connection',
  summary: 'Waits until the host can be reached.',
  description: 'Use it after something else has restarted the host; `reboot` waits by itself.',
  params: closedObject({
    timeout: seconds(600, 'Fail after this many seconds.'),
    delay: seconds(0, 'Wait this many seconds before the first attempt.'),
    sleep: seconds(1, 'Seconds between attempts.'),
    connect_timeout: seconds(5, 'Accepted for Ansible; the timeout of connections applies.'),
  }),
  returns: Type.Object({ elapsed: Type.Number({ description: 'The duration in seconds.' }) }),
  examples: [
    {
      title: 'After the power was switched off and on',
      yaml: ['- wait_for_connection:', '    delay: 10', '    timeout: 300'].join('\n'),
    },
  ],
  foresees: true, // Also runs in check mode after skipped changes.
  waitsLessInCheckMode: ({ delay }) => delay !== 0,
  async observe(probe, { timeout, delay, sleep }) {
    const startedMs = probe.clock.now();
    if (delay > 0 && !probe.check) await pause(probe, delay * 1000);
    await untilReachable(probe, { timeoutS: timeout, sleepS: sleep }, async () => {
      await probe.read(readCommand(['true']));
      return true;
    });
    return { elapsed: (probe.clock.now() - startedMs) / 1000 };
  },
});

/** Repeats `look` until it returns true. An unreachable host counts as a failure only after the timeout. */
export async function untilReachable(
  probe: Probe,
  { timeoutS, sleepS }: { readonly timeoutS: number; readonly sleepS: number },
  look: () => Promise<boolean>,
): Promise<void> {
  const startedMs = probe.clock.now();
  const failure = (why: string): Failure =>
    new Failure('timed-out', `${probe.name} did not come back within ${timeoutS} s: ${why}`, {
      result: { elapsed: (probe.clock.now() - startedMs) / 1000 },
    });
  await waitUntil(probe, { everyMs: sleepS * 1000, timeoutS, goal: `${probe.name} is back`, failure }, async () => {
    try {
      return (await look()) ? undefined : 'it has not restarted';
    } catch (error) {
      if (error instanceof Unreachable || error instanceof AnswerLost) return error.message;
      throw error;
    }
  });
}
