import { join } from 'node:path';
import { type Lab, leaderOf, mustIn } from '../hosts.ts';
import { must } from '../machine.ts';
import { isHeadNode } from '../names.ts';
import { LabProblem } from '../problem.ts';
import { nodeOf } from '../record.ts';
import { type EtcdChoice, withEtcd } from './etcd.ts';
import { CURRENT_ETCD, etcdBinDirectory } from './files.ts';
import { ensureImage } from './image.ts';

/**
 * Puts the programs of another etcd on nodes that are on, beside those that run, and has the next start use them: what BCM's package
 * cm-etcd does when a node gets a new software image. Returns a line about it.
 */
export async function installEtcd(lab: Lab, choice: EtcdChoice | '3.4', names: readonly string[]): Promise<string> {
  const { machine, record } = lab;
  if (record.kubeadm)
    throw new LabProblem('usage', `lab "${record.name}" runs etcd from a container image, which kubeadm updates`);
  const own = await ensureImage(machine, record.name);
  const image = choice === '3.4' ? own : await withEtcd(machine, record.name, own, choice);
  const version = image.etcdVersion;
  const bin = etcdBinDirectory(version);
  const programs = image.etcdPrograms === undefined ? join(image.root, bin) : join(image.etcdPrograms, 'bin');
  const hosts =
    names.length > 0 ? names.map(name => nodeOf(record, name)) : record.hosts.filter(host => !isHeadNode(host));
  for (const host of hosts) {
    const root = `/proc/${await leaderOf(lab, host)}/root`;
    await mustIn(lab, host, ['mkdir', '-p', bin]);
    // Those of the lab's first version are there already, and can't be written.
    await must(machine, ['cp', '--no-clobber', '--recursive', `${programs}/.`, `${root}${bin}`], { lab: record.name });
    await mustIn(lab, host, ['ln', '-sfn', version, CURRENT_ETCD]);
  }
  return `etcd ${version} is installed on ${hosts.map(({ name }) => name).join(', ')}; members run it from their next start on`;
}
