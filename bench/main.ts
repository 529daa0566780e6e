// `npm run bench -- [PART…] [--alone]` prints the tables of docs/performance.md. `--alone` leaves out pdsh and Ansible.

import { mkdtemp, rm } from 'node:fs/promises';
import { siteMissing } from '../test/support/site.ts';
import { compareGuards } from './guards.ts';
import { compareInspect } from './inspect.ts';
import { compareLint } from './lint.ts';
import { measureLongRun } from './long-run.ts';
import { kubeadm, systemd } from './procedures/platforms.ts';
import { compareProcedures, kubeadmProcedures, procedures, restores } from './procedures.ts';
import { compareGateways, compareManyHosts, compareRuns } from './run.ts';
import { compareStatus } from './status.ts';

const parts = new Map<string, (scratch: string, alone: boolean) => Promise<void>>([
  ['procedures', () => compareProcedures([0, 200])],
  ['large', () => compareProcedures([2000])],
  ['restores', () => compareProcedures([200], restores)],
  ['large-restores', () => compareProcedures([2000], restores)],
  ['systemd', () => compareProcedures([200], procedures, systemd)],
  ['kubeadm', () => compareProcedures([200], kubeadmProcedures, kubeadm)],
  ['status', compareStatus],
  ['inspect', compareInspect],
  ['runs', compareRuns],
  ['lint', compareLint],
  ['hosts', compareManyHosts],
  ['gateways', compareGateways],
  ['guards', compareGuards],
  ['long', measureLongRun],
]);

const named = process.argv.slice(2).filter(word => word !== '--alone');
const chosen = named.length > 0 ? named : ['runs', 'lint'];
const unknown = chosen.find(name => !parts.has(name));
if (unknown !== undefined) {
  console.error(`no such benchmark: ${unknown} (there are ${[...parts.keys()].join(', ')})`);
  process.exit(2);
}
if (siteMissing && chosen.some(name => name !== 'lint' && name !== 'inspect')) {
  console.error('simulated hosts need root, and: apt-get install openssh-server clustershell iproute2');
  process.exit(2);
}
// Some versions of Node read these certificates at each start, which would raise the floor of lint.
delete process.env.NODE_EXTRA_CA_CERTS;
const scratch = await mkdtemp('/var/tmp/quorate-bench-');
try {
  for (const name of chosen) await parts.get(name)?.(scratch, process.argv.includes('--alone'));
} finally {
  await rm(scratch, { recursive: true, force: true });
}
