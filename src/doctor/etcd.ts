import { readMembers } from '../diagnosis/evidence/read-members.ts';
import { nodeOf } from '../etcd/client/find-member.ts';
import { readSettings } from '../etcd/client/read-settings.ts';
import { certificateFilesOf } from '../etcd/model/settings.ts';
import { OLDEST_FOR_ADDITIONS, OLDEST_SUPPORTED, versionBelow, versionsOf } from '../etcd/model/version.ts';
import { examineNode } from '../facts/host/examine.ts';
import { readCommand } from '../host/read-command.ts';
import { clusterNamed } from '../platforms/clusters.ts';
import { describeCluster } from '../platforms/describe.ts';
import { type Assumption, type ExaminedSite, onEachMember } from './assumption.ts';

/** Returns the first node on which BCM runs etcd. */
const member = ({ bcm }: ExaminedSite): string | undefined => [...bcm.roles].find(([, role]) => role !== null)?.[0];

const NO_MEMBER = { said: 'no node with the role Etcd::Host is known' };

export const etcdAssumptions: readonly Assumption[] = [
  {
    text: 'root on the head node reaches the nodes by ssh without a password',
    source: 'S',
    neededTo: 'change members',
    check: site =>
      onEachMember(site, async host => {
        const { code, stderr } = await host.read(readCommand(['true']));
        return { asExpected: code === 0, said: stderr.trim() || 'yes' };
      }),
  },
  {
    text: 'etcd runs as the systemd unit `etcd`, with its settings on the command line or in files that the unit names',
    source: 'S',
    neededTo: 'change members',
    async check(site) {
      const node = member(site);
      if (node === undefined) return NO_MEMBER;
      const report = (await examineNode(site.head.peer(node)))?.report;
      if (!report) return { asExpected: false, said: 'the node does not tell' };
      const settings = [...report.settings].map(([name, value]) => `${name}=${value}`);
      return {
        asExpected: report.unit.state === 'active' && report.settings.has('data-dir'),
        said: [`unit ${report.unit.file ?? 'missing'}: ${report.unit.state}`, ...settings].join('\n'),
      };
    },
  },
  {
    text: 'The settings of a running etcd name its certificates, and these files exist',
    source: 'C',
    async check(site) {
      const node = member(site);
      if (node === undefined) return NO_MEMBER;
      const host = site.head.peer(node);
      const files = certificateFilesOf((await readSettings(host)).running);
      if (files.length === 0) return { asExpected: false, said: 'no running etcd names one' };
      const { code, stdout, stderr } = await host.read(readCommand(['ls', '--', ...files]));
      return { asExpected: code === 0, said: `${stdout}${stderr}`.trim() };
    },
  },
  {
    text: 'etcdctl reaches a healthy member, with the module `etcd/CLUSTER` or else with the settings of its etcd',
    source: 'S',
    neededTo: 'take a snapshot',
    async check(site) {
      if (member(site) === undefined) return NO_MEMBER;
      const seen = await membersOf(site);
      if ('failure' in seen)
        return { asExpected: false, said: `${seen.failure.message}\n${seen.failure.hint ?? ''}`.trim() };
      const { members } = seen.cluster;
      return {
        asExpected: members.some(({ health }) => health === 'healthy'),
        said: members
          .map(({ name, role, health, status }) => `${name}: ${role}, ${health}, etcd ${status?.version ?? '?'}`)
          .join('\n'),
      };
    },
  },
  versionAssumption(OLDEST_SUPPORTED, 'take a snapshot'),
  versionAssumption(OLDEST_FOR_ADDITIONS, 'change members'),
  {
    text: 'The members run on exactly the nodes with the role',
    source: 'S',
    async check(site) {
      const seen = await membersOf(site);
      if ('failure' in seen) return { said: 'etcd does not answer' };
      // As a side effect, this call discovers the addresses that nodes have in another network.
      await describeCluster(site.head, { etcd_cluster: cluster(site) });
      const names = seen.cluster.members.map(member => nodeOf(site.head, member) ?? member.name).toSorted();
      const nodes = [...site.bcm.clusters].flatMap(([node, name]) => (name === cluster(site) ? [node] : [])).toSorted();
      return {
        asExpected: names.join() === nodes.join(),
        said: `members: ${names.join(', ')}\nnodes: ${nodes.join(', ')}`,
      };
    },
  },
];

/** Returns the name of the cluster to examine. If there are several and no default, it is the first. */
const cluster = ({ head }: ExaminedSite): string => head.clusters.find(({ name }) => name !== '')?.name ?? '';

const membersOf = (site: ExaminedSite) =>
  readMembers({ ...site.head, cluster: clusterNamed(site.head, cluster(site)) });

function versionAssumption(minimum: string, neededTo: NonNullable<Assumption['neededTo']>): Assumption {
  return {
    text: `The members run etcd ${minimum} or newer`,
    source: 'S',
    neededTo,
    async check(site) {
      if (member(site) === undefined) return NO_MEMBER;
      const seen = await membersOf(site);
      const versions = 'failure' in seen ? [] : versionsOf(seen.cluster);
      if (versions.length === 0) return { said: 'etcd does not answer' };
      const running = `etcd ${versions.join(', ')}`;
      if (versionBelow(minimum, versions) === undefined) return { asExpected: true, said: running };
      return { asExpected: false, said: `${running}. Update it first; this shows how: quorate run update-etcd` };
    },
  };
}
