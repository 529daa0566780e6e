import { join } from 'node:path';
import { type Lab, leaderOf, mustRunIn } from '../hosts.ts';
import { mustRun } from '../machine.ts';
import { isHeadNode } from '../names.ts';
import { LabProblem } from '../problem.ts';
import { nodeOf } from '../record.ts';
import { type EtcdChoice, etcdDirectoryOf, withEtcd } from './etcd.ts';
import { CURRENT_ETCD, etcdBinDirectory, etcdHome, INSTALLED_FILES } from './files.ts';
import { ensureImage } from './image.ts';

/** Makes the version `$1` the current one. It keeps the settings, and counts as part of the image from then on. */
const SWITCH_VERSION = `[ ! -d ${CURRENT_ETCD}/etc ] || [ ${CURRENT_ETCD} -ef "${etcdHome}/$1" ] || cp -a ${CURRENT_ETCD}/etc "${etcdHome}/$1/"
[ ! -f ${INSTALLED_FILES} ] || echo "${etcdHome}/$1/bin" >> ${INSTALLED_FILES}
ln -sfn "$1" ${CURRENT_ETCD}`;

/**
 * Installs another etcd version next to the current one on running nodes, to be used from the next start. BCM's package
 * cm-etcd does the same when a node gets a new software image. Returns a line for the user.
 */
export async function installEtcd(lab: Lab, choice: EtcdChoice, names: readonly string[]): Promise<string> {
  const { machine, record } = lab;
  if (record.kubeadm)
    throw new LabProblem(
      'usage',
      `practice cluster "${record.name}" runs etcd from a container image, which kubeadm updates`,
    );
  const own = await ensureImage(machine, record.name);
  const image = await withEtcd(machine, record.name, own, choice);
  const version = image.etcdVersion;
  const bin = etcdBinDirectory(version);
  const programs = join(etcdDirectoryOf(image), 'bin');
  const hosts =
    names.length > 0 ? names.map(name => nodeOf(record, name)) : record.hosts.filter(host => !isHeadNode(host));
  for (const host of hosts) {
    const root = `/proc/${await leaderOf(lab, host)}/root`;
    await mustRunIn(lab, host, ['mkdir', '-p', bin]);
    // Don't overwrite: the programs of the lab's original version already exist and are read-only.
    await mustRun(machine, ['cp', '--no-clobber', '--recursive', `${programs}/.`, `${root}${bin}`], {
      lab: record.name,
    });
    await mustRunIn(lab, host, ['sh', '-ec', SWITCH_VERSION, 'sh', version]);
  }
  return `etcd ${version} is installed on ${hosts.map(({ name }) => name).join(', ')}; members run it from their next start on`;
}
