import { offer, seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import type { UnfinishedBoot } from '../../core/platform/provisioning.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { whyNotBack } from '../../host/boot.ts';
import { waitUntil } from '../../host/wait.ts';
import { platformOf } from '../../platforms/registry.ts';
import { seconds } from '../common/common-params.ts';

const POLL_MS = 2000;

export const waitForNode = observe({
  name: 'wait_for_node',
  summary: "Waits until a member's node is back from a boot, with the disk that it had.",
  description:
    "Runs on the head node. It fails at once if the platform's installer has given up, or asks to wipe the disk.",
  params: closedObject({
    node: Type.String({ description: 'The node of the member.' }),
    refusal: Type.String({ default: '', description: 'Why a person has to switch it on, from `etcd_node_power`.' }),
    timeout: seconds(900, 'Fail if the node is not back after this many seconds.'),
  }),
  returns: Type.Object({}),
  examples: [{ title: 'After a repair', yaml: '- wait_for_node:\n    node: node003' }],
  foresees: false, // Check mode skips it once a change has been skipped.
  async observe(probe, { node, refusal, timeout }) {
    let boot: UnfinishedBoot | undefined;
    const needsPerson = (): boolean => refusal !== '' && boot?.stage === 'silent';
    const failure = (): Failure =>
      new Failure('timed-out', `${node} is not back after ${timeout} s: ${boot?.why}`, {
        note: needsPerson() ? `switch it on yourself: ${refusal}` : 'its console shows how far it has come',
      });
    await waitUntil(probe, { everyMs: POLL_MS, timeoutS: timeout, failure }, async () => {
      boot = await whyNotBack(otherHost(probe, node));
      if (boot?.needs) throw stuckInInstaller(probe, node, boot);
      return needsPerson() ? `waiting for you to switch ${node} on: ${refusal}` : boot?.why;
    });
    return {};
  },
});

function stuckInInstaller(probe: Probe, node: string, { why, needs }: UnfinishedBoot): Failure {
  if (needs === 'repair') return new Failure('task-failed', why, { choices: [seeStatus('To see how to boot it')] });
  const { choices = [] } = platformOf(probe.cluster).manualSteps().answerInstaller?.({ name: node }) ?? {};
  const replace = offer('After a new installation', { playbook: 'replace-failed-member', inputs: { node } });
  return new Failure('task-failed', why, { choices: [...choices, replace] });
}
