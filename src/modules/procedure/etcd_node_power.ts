import { AnswerLost, Unreachable } from '../../core/failure.ts';
import type { Risk } from '../../core/guard.ts';
import type { Host, Probe } from '../../core/host.ts';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { memoryOf, readKnownCluster } from '../../etcd/client/survey/evidence.ts';
import { whyNotBack } from '../../host/boot.ts';
import { readCommand } from '../../host/read-command.ts';
import { seconds } from '../common/common-params.ts';
import { serviceRisk } from '../common/service-risk.ts';
import { runUntilDisconnected } from '../hosts/reboot.ts';

const POWER_OFF = ['systemctl', 'poweroff'];

const params = closedObject({
  node: Type.String({ description: 'The node of the member.' }),
  state: Type.Enum(['on', 'off'], { description: 'Whether it is to be on or off.' }),
  timeout: seconds(900, 'Fail if the node is not off after this many seconds.'),
});

const returns = Type.Object({
  refusal: Type.String({ description: 'The reason why a person has to switch the node on; otherwise empty.' }),
});

interface State {
  readonly isSilent: boolean;
}

export const etcdNodePower = converge<typeof params, typeof returns, State>({
  name: 'etcd_node_power',
  summary: "Shuts a member's node down and waits for that, or asks the platform to switch it on.",
  description: [
    'Runs on the head node. A node counts as off if it does not answer. A shutdown is noted in the record of the cluster, for `status`, and the',
    'guards check that the member would come back from a boot. `wait_for_node` waits for that boot.',
  ].join('\n'),
  params,
  returns,
  examples: [{ title: 'After a repair', yaml: "- etcd_node_power:\n    node: node003\n    state: 'on'" }],
  guarded: true,
  async observe(probe, { node, state }, applied) {
    const result = { refusal: '' };
    const same = { kind: 'same', state: { isSilent: state === 'off' }, result } as const;
    if (state === 'on' && (applied || !(await whyNotBack(otherHost(probe, node))))) return same;
    const silence = await whySilent(probe, node);
    // sshd also refuses logins while its host shuts down. Unless a shutdown is recorded, that does not show that the host is off.
    const isLocked = silence instanceof Unreachable && silence.presence === 'locked';
    if (isLocked && state === 'off' && !(await wasShutDown(probe, node))) throw silence;
    if (state === 'off' && silence) return same;
    const ifAnswering = state === 'on' ? 'booting' : 'on';
    const changes = [{ what: node, before: silence ? 'off' : ifAnswering, after: state }];
    return { kind: 'differs', state: { isSilent: silence !== undefined }, changes, foreseen: result };
  },
  risks({ node, state }): readonly Risk[] {
    return state === 'off' ? [{ ...serviceRisk('stop', [node], {}), disconnects: true, reboots: true }] : [];
  },
  async apply(host, { node, state }, { isSilent }) {
    // A node that answers is booting already.
    if (state === 'on') return isSilent ? { refusal: await switchOn(host, node) } : { changed: false };
    await shutDown(host, node);
    return undefined;
  },
  byHand: ({ node, state }) => (state === 'off' ? [{ host: node, command: POWER_OFF.join(' ') }] : []),
  settleMs: ({ timeout }) => timeout * 1000,
});

async function whySilent(probe: Probe, node: string): Promise<AnswerLost | Unreachable | undefined> {
  try {
    await otherHost(probe, node).read(readCommand(['true']));
    return undefined;
  } catch (error) {
    if (error instanceof AnswerLost || error instanceof Unreachable) return error;
    throw error;
  }
}

async function wasShutDown(probe: Probe, node: string): Promise<boolean> {
  const { shutdowns = [] } = await readKnownCluster(probe, probe.cluster.access);
  return shutdowns.some(one => one.node === node);
}

async function shutDown(host: Host, node: string): Promise<void> {
  const { access } = host.cluster;
  const { shutdowns = [] } = await readKnownCluster(host, access);
  const { user = 'an unknown user', note = '' } = host.caller?.author ?? {};
  const others = shutdowns.filter(one => one.node !== node);
  await memoryOf(host, access)?.update({ shutdowns: [...others, { node, atMs: host.clock.now(), user, note }] });
  await runUntilDisconnected(otherHost(host, node), POWER_OFF);
}

/** Returns the reason why that is not possible, or an empty string. */
async function switchOn(host: Host, node: string): Promise<string> {
  const { provisioner } = host.platform;
  return provisioner ? ((await provisioner.switchOn(host, node)) ?? '') : 'quorate cannot do that on this platform';
}
