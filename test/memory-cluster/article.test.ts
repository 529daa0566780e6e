// The commands of the vendor's article, typed on the in-memory cluster as they are printed there.
import { expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { UnknownCommand } from '../../src/memory-cluster/typed/terminal.ts';
import { typeLine } from '../support/typed-line.ts';

const LOAD = 'module load etcd/kube-default/3.4.13';

/** Runs a line that must succeed, and returns its output. */
async function output(cluster: MemoryCluster, host: string, line: string, input?: string): Promise<string> {
  const { code, stdout, stderr } = await typeLine(cluster, host, line, { input });
  expect(code, `${line}: ${stderr}`).toBe(0);
  return stdout;
}

async function cmsh(cluster: MemoryCluster, ...commands: readonly string[]): Promise<string> {
  const printed = await output(cluster, 'headnode', 'cmsh', ['configurationoverlay', ...commands, ''].join('\n'));
  await cluster.pass(90);
  return printed;
}

test('the commands of section 4 check the health of each member and take its snapshot', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const health = await output(
    cluster,
    'headnode',
    'pdsh -w node00[1-3] "module load etcd; etcdctl -w table endpoint health"',
  );
  expect(health.match(/^node00[1-3]: \| https:\S+ \| +true \|/gm)).toHaveLength(3);
  await output(cluster, 'headnode', 'mkdir -p /cm/shared/backup/etcd');
  const save = 'etcdctl snapshot save /cm/shared/backup/etcd/etcd-\\$(hostname)-\\$(date +"%Y%m%d%H%M%S")';
  await output(cluster, 'headnode', `pdsh -w node00[1-3] "module load etcd; ${save}"`);
  expect(await output(cluster, 'headnode', 'ls /cm/shared/backup/etcd')).toMatch(/^(?:etcd-node00\d-\d{14}\n){3}$/);
});

test('the commands of sections 5 and 6 remove a member and add it again', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const etcdctl = (words: string) => output(cluster, 'node001', `${LOAD}; etcdctl ${words}`);
  const idOfNode003 = async () => /^(\w+), started, node003/m.exec(await etcdctl('member list'))?.[1];
  await cmsh(cluster, 'use kube-default-etcd', 'removefrom nodes node003', 'commit');
  expect(await etcdctl(`member remove ${await idOfNode003()}`)).toMatch(/^Member +\w+ removed from cluster +\w+\n$/);

  expect(await typeLine(cluster, 'node003', 'systemctl status etcd')).not.toMatchObject({ code: 0 });
  expect(await output(cluster, 'node003', 'ls -al /var/lib/etcd/')).toMatch(/^drwx------ .* \.\n.*\n.* member\n$/m);
  await output(cluster, 'node003', 'rm -rf /var/lib/etcd/member');
  const added = await etcdctl('member add node003 --learner --peer-urls=https://10.141.0.3:2380');
  expect(added).toContain('ETCD_INITIAL_CLUSTER_STATE="existing"');
  const learners = [
    'clone kube-default-etcd kube-default-etcd-learners',
    'show',
    'set priority 510',
    'set allheadnodes no',
  ];
  const role = ['roles', 'use etcd::host', 'append options "--initial-cluster-state=existing"', 'commit'];
  await cmsh(cluster, ...learners, 'set nodes', 'set categories', 'append nodes node003', 'show', ...role);
  expect(await etcdctl(`member promote ${await idOfNode003()}`)).toContain('promoted in cluster');
  const leave = ['use kube-default-etcd-learners', 'removefrom nodes node003', '..'];
  await cmsh(cluster, ...leave, 'use kube-default-etcd', 'append nodes node003', '..', 'commit');
  expect(await output(cluster, 'node003', 'systemctl status etcd')).toContain('Active: active (running)');
  expect(cluster.healthyVoters).toHaveLength(3);
});

test("the commands of section 7 back up a member's data and restore it", async () => {
  const cluster = await memoryCluster({ voters: 3 });
  expect(await cmsh(cluster, 'use kube-default-etcd', 'roles', 'use etcd::host', 'show')).toMatch(
    /Spool +\/var\/lib\/etcd/,
  );
  await cmsh(cluster, 'use kube-default-etcd', 'removefrom nodes node003', 'commit');
  const copy = '/cm/shared/etcd-backups/$(hostname)';
  const folders = [
    ['/var/lib/etcd/', `${copy}/etcd/`],
    ['/cm/local/apps/etcd/var/etc/', `${copy}/etc/`],
  ];
  await output(cluster, 'node003', `mkdir -p ${copy}/{etcd,etc}`);
  for (const [own, saved] of folders) await output(cluster, 'node003', `rsync -raPv --delete ${own} ${saved}`);
  await output(cluster, 'node003', 'rm -rf /var/lib/etcd/member');
  for (const [own, saved] of folders) await output(cluster, 'node003', `rsync -raPv --delete ${saved} ${own}`);
  await cmsh(cluster, 'use kube-default-etcd', 'append nodes node003', 'commit');
  const endpoints = `ETCDCTL_ENDPOINTS=$(etcdctl member list | awk -F ',' '{print $5}' | sed 's/\\s//' | paste -sd ",")`;
  const status = await output(cluster, 'node001', [LOAD, endpoints, 'etcdctl endpoint status'].join('\n'));
  expect(status.match(/^https:\S+, \w+, 3\.4\.23, \d+ kB, (?:true|false), false, \d+, \d+, \d+, $/gm)).toHaveLength(3);
});

test.each([
  'etcdctl version | grep API',
  'echo $(uptime)',
  'echo $(etcdctl version)',
  'echo $HOME',
  'echo a > /tmp/a',
  'ls /tmp/a[1-3]',
  'true &',
  'for a in b; do true; done',
])('`%s` is reported as an unknown command, with the whole line', async line => {
  const typing = typeLine(await memoryCluster({ voters: 1 }), 'node001', line);
  await expect(typing).rejects.toThrow(new UnknownCommand('node001', ['sh', '-c', line]));
});
