// Checks the programs of the members' hosts, and names what quorate cannot do there without them.
import { Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { curlArgv, openClient } from '../etcd/client/client.ts';
import { readCommand } from '../host/read-command.ts';
import { clusterNamed } from '../platforms/clusters.ts';
import { type Assumption, type AssumptionResult, onEachMember } from './assumption.ts';

/** Programs, by the package that has them. */
type Packages = Readonly<Record<string, string>>;

const FOR_SNAPSHOTS: Packages = {
  coreutils: 'base64 cut date dd df head od sha256sum stat tail timeout tr',
  findutils: 'find',
  gawk: 'awk',
  grep: 'grep',
  sed: 'sed',
};

const having =
  (packages: Packages): Assumption['check'] =>
  site =>
    onEachMember(site, host => checkPrograms(host, packages));

export const programAssumptions: readonly Assumption[] = [
  {
    text: 'They have the basic programs, with which settings, data and snapshots are read',
    source: 'I',
    neededTo: 'take a snapshot',
    check: having(FOR_SNAPSHOTS),
  },
  {
    text: 'They have chroot and curl, which show whether a member would start again and reach its peers',
    source: 'I',
    neededTo: 'change members',
    check: having({ coreutils: 'chroot', curl: 'curl' }),
  },
  {
    text: "curl can use etcd's keys; `status` reads latencies and leader changes with it, and `update-peer-url` needs it",
    source: 'I',
    check: site =>
      onEachMember(site, async host => {
        const client = await openClient(host, clusterNamed(site.head, site.bcm.clusters.get(host.name) ?? '').access);
        const { code, stderr } = await host.read(readCommand(curlArgv(client, client.endpoints[0], 'version')));
        if (code === 0) return { asExpected: true, said: 'yes' };
        const remedy = TLS_FAILURES.includes(code)
          ? '; a curl with NSS cannot use elliptic keys, so install one with OpenSSL'
          : '';
        return { asExpected: false, said: `${stderr.trim()}${remedy}` };
      }),
  },
  {
    text: 'They have openssl, which shows whether a key fits its certificate',
    source: 'I',
    check: having({ openssl: 'openssl' }),
  },
  {
    text: 'They have rsync, which `backup-member`, `restore-member` and `way=rsync` need',
    source: 'S',
    check: having({ rsync: 'rsync' }),
  },
  {
    text: 'They have the programs with which `status` finds a disk that is not mounted, a taken port and a wrong route',
    source: 'I',
    check: having({ 'util-linux': 'findmnt mountpoint', 'iproute or iproute2': 'ip ss' }),
  },
  {
    text: 'They have a journal, in which `status` finds why a member has stopped',
    source: 'I',
    check: site =>
      onEachMember(site, async host => {
        const result = await checkPrograms(host, { systemd: 'journalctl' });
        const isOnDisk = (await host.read(readCommand(['test', '-d', '/var/log/journal']))).code === 0;
        if (!result.asExpected || isOnDisk) return result;
        return { asExpected: true, said: 'only since the last boot; to keep it, create /var/log/journal in the image' };
      }),
  },
];

/** curl's statuses for a failed handshake, and for a certificate that it cannot use. */
const TLS_FAILURES = [35, 58];

/** Looks for programs on the PATH that quorate's commands have on the host. `which` is missing on minimal systems. */
async function checkPrograms(host: Probe, packages: Packages): Promise<AssumptionResult> {
  const path = await host.read(readCommand(['printenv', 'PATH']));
  if (path.code !== 0) throw new Failure('unknown-state', `its PATH cannot be read: ${path.stderr.trim()}`);
  const placesOf = (program: string): string[] =>
    path.stdout
      .trim()
      .split(':')
      .map(folder => `${folder}/${program}`);
  const programs = Object.values(packages).flatMap(names => names.split(' '));
  const { stdout } = await host.read(readCommand(['ls', '-dL', '--', ...programs.flatMap(placesOf)]));
  const found = new Set(stdout.split('\n'));
  const problems = Object.entries(packages).flatMap(([name, names]) => {
    const missing = names.split(' ').filter(program => !placesOf(program).some(place => found.has(place)));
    return missing.length === 0
      ? []
      : `it lacks ${missing.join(', ')}: install the package ${name} in its software image`;
  });
  return { asExpected: problems.length === 0, said: problems.join('; ') || 'yes' };
}
