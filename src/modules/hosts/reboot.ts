import { AnswerLost, Failure, Unreachable } from '../../core/failure.ts';
import type { Host } from '../../core/host.ts';
import { act } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { bootOf } from '../../host/boot.ts';
import { pause } from '../../host/retry.ts';
import { readCommandLine } from '../../host/shell-analysis/read-command-line.ts';
import { commandRisks } from '../commands/command-risks.ts';
import { requireWords } from '../commands/command-words.ts';
import { seconds } from '../common/common-params.ts';
import { untilBack } from './wait_for_connection.ts';

const SLEEP_S = 2;

export const reboot = act({
  name: 'reboot',
  summary: 'Restarts the host, and waits until it is back.',
  description: [
    'The guards treat it like a restart of the member of etcd on that host: it is refused if the cluster would lose its quorum, and several hosts',
    'restart one after the other. Under BCM it is also refused if the install mode or the exclude lists would cost the member its data, or keep the',
    'node at the installer. There, a node is back only when BCM lists it as `UP`.',
  ].join('\n'),
  params: closedObject({
    reboot_timeout: seconds(600, 'Fail if the host is not back after this many seconds.'),
    pre_reboot_delay: seconds(0, 'Seconds to wait before the restart.'),
    post_reboot_delay: seconds(0, 'Seconds to wait after the host is back.'),
    reboot_command: Type.String({ default: 'systemctl reboot', description: 'The command that restarts the host.' }),
    test_command: Type.String({ default: 'whoami', description: 'The host is back when this command succeeds.' }),
    boot: Type.Optional(
      Type.String({
        description:
          'The boot to end, as `etcd_restart_check` returns it. A host that has rebooted since is left alone, so a resume need not ask whether it has.',
      }),
    ),
    connect_timeout: seconds(5, 'Accepted for Ansible; the timeout of connections applies.'),
    msg: Type.String({ default: '', description: 'Accepted for Ansible, without effect.' }),
  }),
  returns: Type.Object({
    rebooted: Type.Boolean(),
    elapsed: Type.Number({ description: 'The duration in seconds.' }),
  }),
  examples: [
    {
      title: 'After an update of the kernel',
      yaml: ['- reboot:', '    reboot_timeout: 900', '  when: update is changed'].join('\n'),
    },
  ],
  guarded: true,
  repeat: ({ boot }) => (boot === undefined ? 'never' : 'safe'),
  async done(probe, { boot, reboot_timeout }) {
    if (boot === undefined || boot === (await bootOf(probe))) return undefined;
    if (!probe.check) await untilBack(probe, { timeoutS: reboot_timeout, sleepS: SLEEP_S }, async () => true);
    return { rebooted: true, elapsed: 0 };
  },
  risks: (_params, host) => commandRisks(readCommandLine(['systemctl', 'reboot']), 'reboot', host),
  byHand: (_params, { host }) => [{ host, command: 'systemctl reboot' }],
  async apply(host, { reboot_timeout, pre_reboot_delay, post_reboot_delay, reboot_command, test_command }) {
    const startedMs = host.clock.now();
    const before = await bootOf(host);
    if (pre_reboot_delay > 0) await pause(host, pre_reboot_delay * 1000);
    await runUntilDisconnected(host, requireWords(reboot_command));
    await untilBack(host, { timeoutS: reboot_timeout, sleepS: SLEEP_S }, async () => {
      if ((await bootOf(host)) === before) return false;
      return (await host.run(requireWords(test_command))).code === 0;
    });
    if (post_reboot_delay > 0) await pause(host, post_reboot_delay * 1000);
    return { rebooted: true, elapsed: (host.clock.now() - startedMs) / 1000 };
  },
});

/** Runs a command that takes the host down. A lost connection is not an error, because the host may go down before it answers. */
export async function runUntilDisconnected(host: Host, words: readonly string[]): Promise<void> {
  try {
    const { code, stderr } = await host.run(words);
    if (code !== 0)
      throw new Failure('command-failed', `${words.join(' ')} ended with status ${code}: ${stderr.trim()}`);
  } catch (error) {
    if (!(error instanceof AnswerLost || error instanceof Unreachable)) throw error;
  }
}
