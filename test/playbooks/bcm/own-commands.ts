// Plays of one's own that change BCM, for the tests of what the run measures and refuses.
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { splitWords } from '../../../src/modules/commands/command-words.ts';

export const MEMBERS = ['node001', 'node002', 'node003'];
export const OVERLAY = 'configurationoverlay; use kube-default-etcd';
export const ROLE = `${OVERLAY}; roles; use etcd::host`;
export const SNAPSHOT = { etcd_snapshot: { directory: '/cm/shared/backup/etcd' } };

/** A program on the head node that passes its argument to cmsh, which its name does not show. */
const TOOL = '/opt/site/configure';

export const playOf = (tasks, keywords = {}) =>
  `${JSON.stringify([{ hosts: 'headnode', gather_facts: false, ...keywords, tasks }])}\n`;

export const cmsh = (script: string) => ({ name: 'Change BCM', command: { argv: ['cmsh', '-c', script] } });

function fileWith(cluster: MemoryCluster, script: string): string {
  const path = `/root/${Buffer.from(script).toString('base64url').slice(-40)}.txt`;
  cluster.machine('headnode').disk.writeText(path, script.replaceAll('; ', '\n'));
  return path;
}

/** The ways in which a task can give cmsh a script that the guard does not see. */
export const HIDDEN_CALLS = {
  'a file for cmsh': (cluster, script) => ({ name: 'Change BCM', command: `cmsh -f ${fileWith(cluster, script)}` }),
  'a script on the head node': (cluster, script) => ({
    name: 'Change BCM',
    command: `${TOOL} ${fileWith(cluster, script)}`,
  }),
};

/** Three members in the category `default`, and node004 and node005 in `gpu`. CMDaemon acts after `delay` seconds. */
export async function siteWithGpuNodes(delay = 11, options = {}): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3, ...options });
  await cluster.cmsh(
    'category; clone default gpu; commit; device; foreach -n node004,node005 (set category gpu); commit',
  );
  cluster.bcm.state.faults.delay = delay;
  const { platform } = cluster;
  const tool = ([file], { run }) => run(['cmsh', '-f', file]);
  const findCommand = (argv, machine) => (argv[0] === TOOL ? tool : platform.findCommand?.(argv, machine));
  return Object.assign(cluster, { platform: { ...platform, findCommand } });
}

/** Types the call of cmsh that a run has offered to put its change back. */
export async function putBack(cluster: MemoryCluster, { events }): Promise<void> {
  const { choices } = events.findLast(({ type }) => type === 'run-ended').advice;
  const { words } = splitWords(choices.find(({ command }) => command.startsWith('cmsh ')).command);
  await cluster.cmsh(words[2]);
}
