import { AnswerLost, Failure, Unreachable } from '../../core/failure.ts';
import type { Risk } from '../../core/guard.ts';
import type { Host, Probe } from '../../core/host.ts';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { memoryOf, readKnownCluster } from '../../etcd/client/survey/evidence.ts';
import { readCommand } from '../../host/read-command.ts';
import { waitUntil } from '../../host/wait.ts';
import { seconds } from '../common/common-params.ts';
import { serviceRisk } from '../common/service-risk.ts';
import { runUntilDisconnected } from '../hosts/reboot.ts';

const POLL_MS = 2000;
const POWER_OFF = ['systemctl', 'poweroff'];

const params = closedObject({
  node: Type.String({ description: 'The node of the member.' }),
  state: Type.Enum(['on', 'off'], { description: 'Whether it is to be on or off.' }),
  timeout: seconds(900, 'Fail if the node is not in that state after this many seconds.'),
});

const returns = Type.Object({});

export const etcdNodePower = converge<typeof params, typeof returns, undefined>({
  name: 'etcd_node_power',
  summary: "Shuts a member's node down, or switches it on, and waits for that.",
  description: [
    'Runs on the head node. A node counts as on if it answers. A shutdown is noted in the record of the cluster, for `status`, and the guards',
    'check that the member would come back from a boot. If the platform cannot switch the node on, the task waits for a person to do that.',
  ].join('\n'),
  params,
  returns,
  examples: [{ title: 'After a repair', yaml: "- etcd_node_power:\n    node: node003\n    state: 'on'" }],
  guarded: true,
  async observe(probe, { node, state }) {
    const silence = await whySilent(probe, node);
    // sshd also refuses logins while its host shuts down. Unless a shutdown is recorded, that does not show that the host is off.
    const isLocked = silence instanceof Unreachable && silence.presence === 'locked';
    if (isLocked && state === 'off' && !(await wasShutDown(probe, node))) throw silence;
    const before = silence ? 'off' : 'on';
    if (before === state) return { kind: 'same', state: undefined, result: {} };
    return { kind: 'differs', state: undefined, changes: [{ what: node, before, after: state }], foreseen: {} };
  },
  risks({ node, state }): readonly Risk[] {
    return state === 'off' ? [{ ...serviceRisk('stop', [node], {}), disconnects: true, reboots: true }] : [];
  },
  async apply(host, { node, state, timeout }) {
    await (state === 'off' ? shutDown(host, node) : switchOn(host, node, timeout));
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

async function switchOn(host: Host, node: string, timeoutS: number): Promise<void> {
  const { provisioner } = host.platform;
  const refusal = provisioner ? await provisioner.switchOn(host, node) : 'quorate cannot do that on this platform';
  const awaited = refusal === undefined ? `${node} is booting` : `waiting for you to switch ${node} on: ${refusal}`;
  let silence: Failure | undefined;
  const failure = (): Failure =>
    new Failure('timed-out', `${node} is not back after ${timeoutS} s: ${silence?.message}`, {
      note: refusal === undefined ? 'its console shows how far it has come' : `switch it on yourself: ${refusal}`,
    });
  await waitUntil(host, { everyMs: POLL_MS, timeoutS, failure }, async () => {
    silence = await whySilent(host, node);
    return silence && awaited;
  });
}
