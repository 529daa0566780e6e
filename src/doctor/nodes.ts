import { posix } from 'node:path';
import type { Probe } from '../core/host.ts';
import { readSettings } from '../etcd/client/read-settings.ts';
import { readCopyPlace } from '../facts/copy-place.ts';
import { readCommand } from '../host/read-command.ts';
import { CmshReading } from '../platforms/bcm/client/cmsh.ts';
import { hasEtcdPackage } from '../platforms/bcm/etcd-package.ts';
import { readDevices, readProvisioning } from '../platforms/bcm/session.ts';
import { describeCluster } from '../platforms/describe.ts';
import { directoriesOf } from '../platforms/registry.ts';
import { type Assumption, onEachMember } from './assumption.ts';

const passes = async (host: Probe, test: '-e' | '-w', path: string): Promise<boolean> =>
  (await host.read(readCommand(['test', test, path]))).code === 0;

async function nearestExisting(host: Probe, path: string): Promise<string> {
  const parent = posix.dirname(path);
  return parent === path || (await passes(host, '-e', path)) ? path : await nearestExisting(host, parent);
}

/** Returns the reason why a member's snapshot in this directory would fail, or be lost. */
async function whyUnfit(host: Probe, directory: string): Promise<string | undefined> {
  const { unmounted } = await readCopyPlace(host, { directory, sources: [], snapshot: { directory, bytes: 0 } });
  if (unmounted !== undefined) return `${unmounted} is not mounted`;
  const place = await nearestExisting(host, directory);
  if (!(await passes(host, '-w', place))) return `root may not write into ${place}, as on a read-only mount`;
  const threat = await host.platform.provisioner?.whyMayDelete(host, `${directory}/`);
  return threat && `a boot may delete it, because ${threat}`;
}

export const nodeAssumptions: readonly Assumption[] = [
  {
    text: 'The package cm-etcd has its programs below /cm/local/apps/etcd',
    source: 'C',
    neededTo: 'change members',
    check: site =>
      onEachMember(site, async host => {
        const asExpected = await hasEtcdPackage(host);
        return { asExpected, said: asExpected ? 'there' : 'not there' };
      }),
  },
  {
    text: '`$ip` in the URLs of the role is in the same network on all nodes, so that the peer URL of a new member can be foreseen',
    source: 'I',
    neededTo: 'change members',
    check: site =>
      onEachMember(site, async host => {
        const description = await describeCluster(site.head, { etcd_cluster: site.bcm.clusters.get(host.name) ?? '' });
        const foreseen = description.all_peer_urls[host.name] ?? [];
        const written = (await readSettings(host)).nextStart?.values.get('initial-advertise-peer-urls')?.value;
        if (written === undefined) return { said: 'its settings have no peer URL' };
        const asExpected = written.split(',').toSorted().join() === foreseen.toSorted().join();
        return { asExpected, said: asExpected ? written : `${written}, not ${foreseen.join()}` };
      }),
  },
  {
    text: 'The nodes of members are data nodes, so that a FULL install waits for a confirmation',
    source: 'D',
    async check(site) {
      const devices = await readDevices(new CmshReading(site.head, site.cmsh));
      return await onEachMember(site, async ({ name }) => {
        if (devices.some(device => device.name === name && device.kind === 'head')) return { said: 'a head node' };
        const asExpected = (await readProvisioning(new CmshReading(site.head, site.cmsh), name))?.dataNode === true;
        return { asExpected, said: asExpected ? 'yes' : `no: cmsh -c "device; use ${name}; set datanode yes; commit"` };
      });
    },
  },
  {
    text: 'Members can write snapshots into `backup_dir`, and a boot keeps them; if not, name another in /etc/quorate/defaults.yml',
    source: 'I',
    neededTo: 'take a snapshot',
    check: site =>
      onEachMember(site, async host => {
        const directory = site.backupDir ?? directoriesOf(host.cluster).backup_dir;
        const why = await whyUnfit(host, directory);
        return { asExpected: why === undefined, said: `${directory}: ${why ?? 'yes'}` };
      }),
  },
];
