import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { platformOf } from '../../platforms/registry.ts';
import { waitByHand } from '../systemd_check/messages.ts';
import { serviceParams, serviceResult } from '../systemd_check/schema.ts';
import { waitForService } from '../systemd_check/systemd_check.ts';

const { data_dir, db_size, timeout } = serviceParams.properties;

const params = closedObject({
  state: Type.Enum(['active', 'inactive'], {
    default: 'active',
    description: '`inactive` means that etcd is stopped, has failed, or is not set up on the host.',
  }),
  stable_for: Type.Number({
    minimum: 0,
    default: 0,
    description: 'Seconds that etcd must keep the state, with the same process.',
  }),
  timeout,
  tolerate_for: Type.Number({
    minimum: 0,
    default: 90,
    description: 'Seconds to keep waiting for an etcd that has failed, because its platform may start it again.',
  }),
  data_dir,
  db_size,
});

export const waitForEtcd = observe({
  name: 'wait_for_etcd',
  summary: "Waits until the etcd process of a host runs or has stopped, however the cluster's platform runs it.",
  description: [
    'Runs on the host of the member, and checks at least once a second. `stable_for` starts again when the process changes or leaves the state.',
    'A running process does not prove that its member is healthy: for that, use `wait_for_member` or `etcd_health`.',
  ].join('\n'),
  params,
  returns: serviceResult,
  answer: () => true, // A task whose name is a question shows "yes" if it succeeds.
  failureKeeps: true, // The result is complete even if the task fails.
  examples: [
    {
      title: 'Check that etcd is stopped',
      yaml: ['- wait_for_etcd:', '    state: inactive', '    timeout: 0', '  delegate_to: node003'].join('\n'),
    },
  ],
  foresees: false, // Check mode skips it once a change has been skipped.
  awaitsEtcd: ({ state }) => state === 'active',
  byHand: (given, context) => waitByHand(platformOf(context.cluster).etcd, given, context),
  observe: (probe, given) =>
    waitForService(probe, platformOf(probe.cluster).etcd, { ...given, unit: 'etcd', count_proven: false }),
});
