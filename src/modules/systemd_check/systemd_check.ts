import { observe } from '../../core/module.ts';
import { systemdUnit } from '../../host/systemd-unit.ts';
import { precheckUnit } from './precheck.ts';
import { serviceParams, serviceResult, waitByHand, waitForService } from './wait-for-service.ts';

export const systemdCheck = observe({
  name: 'systemd_check',
  summary: 'Waits until a systemd unit has a state, and keeps it.',
  description: [
    'Checks the unit four times a second. When BCM sets up a new member, it starts etcd before the certificates exist, so etcd may fail repeatedly',
    'in the first minute or so (section 6.3 of the article). A failed unit is therefore tolerated for `tolerate_for` seconds, and then fails the',
    'task at once.',
    '',
    '`stable_for` starts again when the main process changes, when systemd restarts the unit, or when the unit leaves the state. An active service',
    'does not prove that its member is healthy: for that, use `etcd_health`.',
  ].join('\n'),
  params: serviceParams,
  returns: serviceResult,
  answer: () => true,
  failureKeeps: true,
  examples: [
    {
      title: 'Check that etcd is stopped (6.1)',
      yaml: ['- systemd_check:', '    unit: etcd', '    state: inactive', '    timeout: 0'].join('\n'),
    },
    {
      title: 'Wait until etcd runs steadily',
      yaml: ['- systemd_check:', '    unit: etcd', '    stable_for: 6', '  delegate_to: node003'].join('\n'),
    },
  ],
  foresees: false,
  async precheck(probe, { unit, state }, unknown) {
    if (!unknown.includes('state')) await precheckUnit(probe, unit, state);
  },
  byHand: (given, context) => waitByHand(systemdUnit(given.unit), given, context),
  observe: (probe, given) => waitForService(probe, systemdUnit(given.unit), given),
});
