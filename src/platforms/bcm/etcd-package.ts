// BCM's setup installs the package cm-etcd only in the software images of the nodes that it chooses for etcd.
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { PATTERN_MATCHES, readCommand } from '../../host/read-command.ts';

/** Possible paths of etcd. The first is confirmed by real sites; the others follow the layout of other BCM packages. */
const PROGRAMS = ['current/bin/etcd', '*/bin/etcd', 'bin/etcd'].map(path => `/cm/local/apps/etcd/${path}`);

export const PACKAGED_ETCDCTL = '/cm/local/apps/etcd/current/bin/etcdctl';

/** Checks whether etcd is installed on the host. `program` is the path in the host's unit, if it has one. */
export async function hasEtcdPackage(probe: Probe, program?: string): Promise<boolean> {
  for (const pattern of program === undefined ? PROGRAMS : [...PROGRAMS, program]) {
    const { code } = await probe.read(readCommand(['sh', '-c', PATTERN_MATCHES, 'sh', pattern]));
    if (code === 0) return true;
  }
  return false;
}

/** Throws Failure `task-failed` if BCM could not start etcd on the host. */
export async function requireEtcdPackage(probe: Probe, program?: string): Promise<void> {
  if (await hasEtcdPackage(probe, program)) return;
  throw new Failure('task-failed', `${probe.name} lacks the package cm-etcd: there is no ${PROGRAMS[0]}`, {
    choices: [
      {
        purpose: 'Install cm-etcd in its software image (on a head node: on the host itself), then',
        command: `cmsh -c "device; imageupdate -w -n ${probe.name}"`,
      },
    ],
  });
}
