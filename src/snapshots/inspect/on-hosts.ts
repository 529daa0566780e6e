// Reads a snapshot that lies on a host of the cluster, or takes one for the purpose. It is not copied to this machine.

import { posix } from 'node:path';
import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Host, Probe } from '../../core/host.ts';
import { openClient, otherHost } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { checkSnapshot } from '../../etcd/client/snapshot/check.ts';
import { isCompressed, SIGNATURE_BYTES, withUnpacked } from '../../etcd/client/snapshot/compressed.ts';
import { snapshotHolder, snapshotHosts } from '../../etcd/client/snapshot/copy.ts';
import { fileOn } from '../../etcd/client/snapshot/pages.ts';
import { saveSnapshot } from '../../etcd/client/snapshot/save.ts';
import { withScratch } from '../../etcd/client/snapshot/scratch.ts';
import { votersOf } from '../../etcd/model/cluster.ts';
import { readBytes } from '../../host/read-bytes.ts';
import { readCommand } from '../../host/read-command.ts';
import type { Io } from '../../io/io.ts';
import { type StatusSite, withProbe } from '../../project/site.ts';
import { hostOf } from '../../runner/interpreter/hosts/host.ts';
import { runsAboutSnapshots, usualFolders } from '../folders.ts';
import type { Reader, Watcher } from './reader.ts';

/** Reads a file on the first host that has it. A plain name is looked for in the usual folders of snapshots. A compressed one is unpacked below `parent`. */
export function readOnHost<T>(
  io: Io,
  site: StatusSite,
  { name, parent }: { readonly name: string; readonly parent: string },
  watcher: Watcher,
  read: Reader<T>,
): Promise<T> {
  return withHost(io, site, watcher, async from => {
    const folders = name.startsWith('/') ? ['/'] : await usualFolders(from, await runsAboutSnapshots(io));
    for (const path of folders.map(folder => posix.resolve(folder, name))) {
      const host = await snapshotHolder(from, path);
      if ((await host.read(readCommand(['test', '-f', path]))).code !== 0) continue;
      const readAt = async (file: string): Promise<T> => {
        host.progress({ text: `verifying ${path} on ${host.name}` });
        const { size, hasChecksum } = await checkSnapshot(host, file, true);
        return await read(fileOn(host, file, size), { name: `${path} on ${host.name}`, hasChecksum });
      };
      if (!isCompressed(await readBytes(host, path, 0, SIGNATURE_BYTES))) return await readAt(path);
      return await withUnpacked(otherHost(from, host.name), { path, parent }, readAt);
    }
    throw new Failure('file-not-found', `there is no snapshot ${name} here or on ${snapshotHosts(from).join(', ')}`, {
      choices: [{ purpose: 'To list the snapshots', command: { report: 'snapshots' } }],
    });
  });
}

/** Takes a snapshot below `parent` on a member's host, reads it, and deletes it. */
export function readLive<T>(io: Io, site: StatusSite, parent: string, watcher: Watcher, read: Reader<T>): Promise<T> {
  return withHost(io, site, watcher, async from => {
    const { node, client, endpoint, bytes, member } = await chooseMember(from);
    const host = otherHost(from, node);
    return await withScratch(host, { parent, bytes }, async directory => {
      const { path, size } = await saveSnapshot(host, client, {
        from: { endpoint },
        bytes,
        directory,
        name: 'snapshot',
      });
      return await read(fileOn(host, path, size), { name: `the live cluster (${member})`, hasChecksum: true });
    });
  });
}

/** Prefers a follower, because a busy disk on the leader delays all writes. */
async function chooseMember(probe: Probe) {
  const { access } = probe.cluster;
  const view = await readCluster(probe, access);
  const { members, leaderId } = view.cluster;
  const healthy = votersOf(members).filter(({ health }) => health === 'healthy');
  const member = healthy.find(({ id }) => id !== leaderId) ?? healthy[0];
  if (!member)
    throw new Failure('no-quorum', 'no voter is healthy, so there is no live cluster to inspect', {
      choices: [seeStatus('Name a snapshot instead, or find the cause')],
    });
  const node = (access.endpoints ? undefined : nodeOf(probe, member)) ?? view.client.probe.name;
  const client = await openClient(otherHost(probe, node), access);
  const [endpoint = ''] = member.clientUrls;
  return { node, client, endpoint, bytes: member.status?.dbSizeBytes ?? 0, member: member.name };
}

function withHost<T>(
  io: Io,
  site: StatusSite,
  { stop, progress }: Watcher,
  work: (host: Host) => Promise<T>,
): Promise<T> {
  return withProbe(io, site, stop, ({ name }, connections) => {
    const options = { connections, task: 'inspect', clock: io.clock, check: false, assumed: [], progress };
    return work(hostOf(name, { ...options, signal: stop }));
  });
}
