// `npm run bench -- [PART…] [--alone]` prints the figures of docs/performance.md. `--alone` leaves out pdsh, Ansible
// and the script of a procedure. `--megabytes=N` sets the size of the database of `dead-member`.
// `--rounds=N` and `--baseline-rounds=N` say how often a procedure is measured. `--rounds` also applies to `inspect`,
// `members` and the loads, whose sizes are multiplied by each number in `--scales=1,10`. `--only=PATTERN` chooses
// loads by their titles, and `--peers=PATTERN` their peers.

import { mkdtemp, rm } from 'node:fs/promises';
import { parseArgs } from 'node:util';
import { siteMissing } from '../test/support/site.ts';
import { countCommands } from './commands.ts';
import { compareGuards } from './guards.ts';
import { compareInspect, largeValues, smallKeys } from './inspect.ts';
import { compareLint } from './lint.ts';
import { compareLanguageLoads, compareLoadsOnHosts } from './loads/compare-loads.ts';
import { measureLongRun } from './long-run.ts';
import { compareOnMembers } from './members.ts';
import { bcm, bcmAtItsOwnPace, bcmInProduction, kubeadm, systemd } from './procedures/platforms.ts';
import {
  compareProcedures,
  extendEmpty,
  kubeadmProcedures,
  procedures,
  replace,
  replaceDead,
  restore,
  restores,
} from './procedures.ts';
import { compareRecords } from './records.ts';
import { compareGateways, compareManyHosts, compareRuns } from './run.ts';
import { compareSnapshots } from './snapshots.ts';
import { compareStatus } from './status.ts';
import { compareTests } from './tests.ts';

const { values, positionals: named } = parseArgs({
  allowPositionals: true,
  options: {
    alone: { type: 'boolean', default: false },
    megabytes: { type: 'string', default: '300' },
    rounds: { type: 'string', default: '3' },
    scales: { type: 'string', default: '1,10' },
    only: { type: 'string', default: '' },
    peers: { type: 'string', default: '' },
    'baseline-rounds': { type: 'string' },
  },
});
const rounds = {
  all: Number(values.rounds),
  baseline: Number(values['baseline-rounds'] ?? values.rounds),
  isAlone: values.alone,
};
const megabytes = Number(values.megabytes);
const scales = values.scales.split(',').map(Number);
const loadOptions = {
  rounds: rounds.all,
  isAlone: values.alone,
  scales,
  only: new RegExp(values.only),
  peers: new RegExp(values.peers),
};
if (![rounds.all, rounds.baseline, megabytes, ...scales].every(count => Number.isInteger(count) && count > 0)) {
  console.error('rounds, megabytes and scales must be whole numbers, and at least 1');
  process.exit(2);
}

const parts = new Map<string, (scratch: string, alone: boolean) => Promise<void>>([
  ['procedures', () => compareProcedures(bcm, 200, [extendEmpty, ...procedures], rounds)],
  ['large', () => compareProcedures(bcm, 2000, procedures, rounds)],
  ['restores', () => compareProcedures(bcm, 200, restores, rounds)],
  ['large-restores', () => compareProcedures(bcm, 2000, restores, rounds)],
  ['systemd', () => compareProcedures(systemd, 200, procedures, rounds)],
  ['kubeadm', () => compareProcedures(kubeadm, 200, kubeadmProcedures, rounds)],
  ['extend', () => compareProcedures(bcm, 0, [extendEmpty], rounds)],
  ['extend-realtime', () => compareProcedures(bcmAtItsOwnPace, 0, [extendEmpty], rounds)],
  ['dead-member', () => compareProcedures(bcmInProduction, megabytes, [replaceDead], rounds)],
  ['recovery', () => compareProcedures(bcm, 200, [replace, restore], rounds)],
  ['systemd-recovery', () => compareProcedures(systemd, 200, [replace, restore], rounds)],
  ['status', () => compareStatus('all')],
  ['status-healthy', () => compareStatus('healthy')],
  ['inspect', scratch => compareInspect(scratch, largeValues, rounds.all)],
  ['inspect-keys', scratch => compareInspect(scratch, smallKeys, rounds.all)],
  ['runs', compareRuns],
  ['records', compareRecords],
  ['lint', compareLint],
  ['hosts', compareManyHosts],
  ['gateways', compareGateways],
  ['members', (scratch, alone) => compareOnMembers(scratch, alone, rounds.all, 'usual')],
  ['members-old-curl', (scratch, alone) => compareOnMembers(scratch, alone, rounds.all, 'old')],
  ['loads', scratch => compareLanguageLoads(scratch, loadOptions)],
  ['loads-hosts', scratch => compareLoadsOnHosts(scratch, loadOptions, 'others')],
  ['loads-members', scratch => compareLoadsOnHosts(scratch, loadOptions, 'etcd')],
  ['test', compareTests],
  ['snapshots', compareSnapshots],
  ['commands', countCommands],
  ['guards', compareGuards],
  ['long', measureLongRun],
]);

const WITHOUT_HOSTS = ['commands', 'lint', 'loads', 'test', 'inspect', 'inspect-keys'];

const chosen = named.length > 0 ? named : ['runs', 'lint'];
const unknown = chosen.find(name => !parts.has(name));
if (unknown !== undefined) {
  console.error(`no such benchmark: ${unknown} (there are ${[...parts.keys()].join(', ')})`);
  process.exit(2);
}
if (siteMissing && chosen.some(name => !WITHOUT_HOSTS.includes(name))) {
  console.error('simulated hosts need root, and: apt-get install openssh-server clustershell iproute2');
  process.exit(2);
}
// Some versions of Node read these certificates at each start, which would raise the floor of lint.
delete process.env.NODE_EXTRA_CA_CERTS;
const scratch = await mkdtemp('/var/tmp/quorate-bench-');
try {
  for (const name of chosen) await parts.get(name)?.(scratch, values.alone);
} finally {
  await rm(scratch, { recursive: true, force: true });
}
