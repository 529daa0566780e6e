import type { Probe } from '../core/host.ts';
import { readSettings } from '../etcd/client/read-settings.ts';
import { readCommand } from '../host/read-command.ts';
import { CmshReading } from '../platforms/bcm/client/cmsh.ts';
import { hasEtcdPackage } from '../platforms/bcm/etcd-package.ts';
import { readDevices, readProvisioning } from '../platforms/bcm/session.ts';
import { describeCluster } from '../platforms/describe.ts';
import { type Assumption, onEachMember } from './assumption.ts';

const SHARED = '/cm/shared';

/** Returns the inode of a directory, which is the same on all hosts that share the directory. */
async function identityOf(host: Probe, directory: string): Promise<string> {
  const { stdout, stderr } = await host.read(readCommand(['stat', '-L', '--format=inode %i', '--', directory]));
  return `${stdout}${stderr}`.trim();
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
    text: `Members have the same ${SHARED} as the head node, and root may write there; if not, set \`backup_dir\``,
    source: 'I',
    neededTo: 'take a snapshot',
    async check(site) {
      const here = await identityOf(site.head, SHARED);
      return await onEachMember(site, async host => {
        const there = await identityOf(host, SHARED);
        if (there !== here) return { asExpected: false, said: `another directory (${there}, here ${here})` };
        const asExpected = (await host.read(readCommand(['test', '-w', SHARED]))).code === 0;
        return { asExpected, said: asExpected ? 'the same' : 'read-only for root, as with root_squash' };
      });
    },
  },
];
