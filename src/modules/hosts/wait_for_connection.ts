import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { whyNotBack } from '../../host/boot.ts';
import { pause } from '../../host/retry.ts';
import { waitUntil } from '../../host/wait.ts';
import { seconds } from '../common/common-params.ts';

export const waitForConnection = observe({
  name: 'wait_for_connection',
  summary: 'Waits until the host can be reached.',
  description:
    'Use it after something else has restarted the host; `reboot` waits by itself. Under BCM, it also waits until BCM lists the node as `UP`, because the node installer answers ssh too.',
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
    await untilBack(probe, { timeoutS: timeout, sleepS: sleep });
    return { elapsed: (probe.clock.now() - startedMs) / 1000 };
  },
});

/** Waits until a host is back from a boot. An unreachable host counts as a failure only after the timeout. */
export async function untilBack(
  probe: Probe,
  { timeoutS, sleepS }: { readonly timeoutS: number; readonly sleepS: number },
  hasRestarted?: () => Promise<boolean>,
): Promise<void> {
  const startedMs = probe.clock.now();
  const failure = (why: string): Failure =>
    new Failure('timed-out', `${probe.name} did not come back within ${timeoutS} s: ${why}`, {
      result: { elapsed: (probe.clock.now() - startedMs) / 1000 },
    });
  const deadline = { everyMs: sleepS * 1000, timeoutS, goal: `${probe.name} is back`, failure };
  await waitUntil(probe, deadline, async () => (await whyNotBack(probe, hasRestarted))?.why);
}
