import type { Probe } from '../core/host.ts';
import { readSettings } from '../etcd/client/read-settings.ts';
import { databaseIn } from '../etcd/client/stored-database.ts';
import { readCommand } from '../host/read-command.ts';
import { CmshReading } from '../platforms/bcm/client/cmsh.ts';
import type { Device } from '../platforms/bcm/devices.ts';
import { CLUSTER_FLAGS, readEtcdClusterObject } from '../platforms/bcm/etcd-cluster.ts';
import { isExcluded } from '../platforms/bcm/exclude-list.ts';
import { harmOfMode, readBootList, readNextBoot, readSiteLists } from '../platforms/bcm/provisioning.ts';
import { readDevices } from '../platforms/bcm/session.ts';
import { type Assumption, type AssumptionResult, type ExaminedSite, onEachMember } from './assumption.ts';

/** Checks each member's node that BCM provisions. */
async function onEachNode(
  site: ExaminedSite,
  check: (host: Probe, device: Device) => Promise<AssumptionResult>,
): Promise<AssumptionResult> {
  const devices = await readDevices(new CmshReading(site.head, site.cmsh));
  return await onEachMember(site, async host => {
    const device = devices.find(({ name, kind }) => name === host.name && kind === 'node');
    return device ? await check(host, device) : { said: 'a head node' };
  });
}

const dataDirOf = async (host: Probe): Promise<string> =>
  (await readSettings(host)).nextStart?.dataDir ?? '/var/lib/etcd';

export const provisioningAssumptions: readonly Assumption[] = [
  {
    text: 'The next boot of a member is an ordinary one',
    source: 'D',
    check: site =>
      onEachNode(site, async (_, device) => {
        const boot = await readNextBoot(site.head, device);
        const harm = harmOfMode(boot);
        return { asExpected: harm === undefined, said: `${boot.mode} ${harm ?? ''}`.trim() };
      }),
  },
  {
    text: 'The node or its category has exclude lists for a boot and for `imageupdate`, with the rules of rsync',
    source: 'D',
    check: site =>
      onEachNode(site, async (host, device) => {
        const lists = await readSiteLists(site.head, device);
        if (!lists) return { said: 'a script changes them' };
        const aside = `${await dataDirOf(host)}.aside/`;
        const fate = lists.every(list => isExcluded(list, aside)) ? 'is kept' : 'may be deleted';
        const unknown = lists.flatMap(({ unknownLines }) => unknownLines.map(line => `; not understood: ${line}`));
        const counts = lists.map(({ rules }) => rules.length);
        return {
          asExpected: !counts.includes(0),
          said: `${counts.join(' and ')} rules; ${aside} ${fate}${unknown.join('')}`,
        };
      }),
  },
  {
    text: 'With the entries of its roles, the list for a boot covers the data of a member',
    source: 'I',
    check: site =>
      onEachNode(site, async host => {
        const [list, dataDir] = await Promise.all([readBootList(site.head, host.name), dataDirOf(host)]);
        if (!list) return { said: '`excludelist get sync /` shows no list' };
        const asExpected = isExcluded(list, databaseIn(dataDir));
        return { asExpected, said: `${dataDir} is ${asExpected ? '' : 'not '}covered` };
      }),
  },
];

export const settingsAssumptions: readonly Assumption[] = [
  {
    text: 'The mode `etcd` has the certificate, the heartbeat interval and the election timeout of the members',
    source: 'C',
    check: site =>
      onEachMember(site, async host => {
        const { certificate, flags } = await readEtcdClusterObject(
          new CmshReading(site.head, site.cmsh),
          site.bcm.clusters.get(host.name) ?? '',
        );
        const { running } = await readSettings(host);
        const rows = [
          { inMode: certificate || undefined, inUse: running?.peerCertificate.cert },
          ...[...CLUSTER_FLAGS.keys()].map(flag => ({
            inMode: flags[flag]?.toString(),
            inUse: running?.values.get(flag)?.value,
          })),
        ];
        const said = rows.map(({ inMode = 'none', inUse = 'none' }) =>
          inMode === inUse ? inMode : `${inMode} (etcd has ${inUse})`,
        );
        return { asExpected: rows.every(({ inMode }) => inMode !== undefined), said: said.join(', ') };
      }),
  },
  {
    text: 'rpm or dpkg knows the versions of the packages cmdaemon and cm-etcd',
    source: 'C',
    async check(site) {
      const onHead = `cmdaemon on the head node: ${(await versionOf(site.head, 'cmdaemon')) ?? 'unknown'}`;
      const { asExpected, said } = await onEachMember(site, async host => {
        const version = await versionOf(host, 'cm-etcd');
        return { asExpected: version === undefined ? undefined : true, said: `cm-etcd ${version ?? 'unknown'}` };
      });
      return { asExpected, said: `${onHead}\n${said}` };
    },
  },
];

export async function versionOf(host: Probe, name: string): Promise<string | undefined> {
  const rpm = await host.read(readCommand(['rpm', '-q', name]));
  if (rpm.code === 0) return rpm.stdout.trim().replace(`${name}-`, '');
  const dpkg = await host.read(readCommand(['dpkg', '-s', name]));
  return dpkg.code === 0 ? /^Version: (.+)$/m.exec(dpkg.stdout)?.[1] : undefined;
}
