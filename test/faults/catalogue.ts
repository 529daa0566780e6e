// The one catalogue of the faults that `quorate status` must explain. The name of a fault is also that of its recording.

import type { LabFault, LabFaults, Site } from './fault.ts';
import { ofMembers } from './of-members.ts';
import { ofSettingsAndPaths } from './of-settings-and-paths.ts';
import { faults } from './on-any-stage.ts';
import { strikesOn } from './strikes-on.ts';
import { underBcm } from './under-bcm.ts';
import { underSystemd } from './under-systemd.ts';

/** The faults that strike a given member. The first of these also strike in memory. */
export const memberFaults: LabFaults = { ...faults, ...ofMembers, ...ofSettingsAndPaths };

/** A control plane takes long to set up, so it gets only the faults that look most different there. */
const UNDER_KUBEADM = ['stopped', 'with a damaged log', 'off', 'with a forgotten learner', 'removed'];

/** BCM and systemd share the faults that fit both. */
const UNDER_SYSTEMD = [
  'with a spoilt value',
  'with the peer URL of the spare node',
  'with a key in the place of the lock',
  'with a voter that never started',
  'with a full disk',
  'with a wrong certificate',
  'with a wrong clock',
  'behind a firewall',
  'with a masked unit',
  'with a learner on the spare node that nobody has started',
  'whose loopback interface is down',
  'whose log was deleted while it runs, like that of another',
];

function siteOf(name: string, fault: LabFault): Site {
  if (UNDER_KUBEADM.includes(name)) return 'kubeadm';
  return strikesOn(fault, 'bcm') && !UNDER_SYSTEMD.includes(name) ? 'BCM 9' : 'systemd';
}

const healthy = (site: Site): LabFault => ({ site, isHealthy: true, strike: async () => {} });

export const catalogue: LabFaults = {
  'healthy under BCM 9': healthy('BCM 9'),
  'healthy under BCM 11': healthy('BCM 11'),
  'healthy under systemd': healthy('systemd'),
  'healthy under kubeadm': healthy('kubeadm'),
  ...Object.fromEntries(
    Object.entries(memberFaults).map(([name, fault]) => [`a member ${name}`, { ...fault, site: siteOf(name, fault) }]),
  ),
  ...underBcm,
  ...underSystemd,
};
