// Checks whether a node can take a member. The playbooks do that before any change, and `status` before it advises them.

import type { X509Certificate } from 'node:crypto';
import type { Advice } from '../core/commands/advice.ts';
import { nameToRepeat } from '../core/commands/next-command.ts';
import { Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import { onNode, shellCommand } from '../core/manual-steps.ts';
import { otherHost } from '../etcd/client/client.ts';
import { readSettings } from '../etcd/client/read-settings.ts';
import { readInstalledVersion } from '../etcd/client/restart/version-change.ts';
import type { CertificateFiles, HostSettings } from '../etcd/model/settings.ts';
import { compareVersions, isNewerSeries } from '../etcd/model/version.ts';
import { freeMegabytes } from '../host/disk-usage.ts';
import { readText } from '../host/read-file.ts';
import { clusterNamed } from '../platforms/clusters.ts';
import { findOutdatedAuthorities } from '../platforms/pki/present-authorities.ts';
import type { Platform } from '../platforms/platform.ts';
import { platformOf } from '../platforms/registry.ts';
import { certificateFault, readCertificate } from './certificate.ts';
import { megabytesFor } from './disk-room.ts';

/** These are also the parameters of `etcd_node_check`. */
export interface NewMember {
  readonly data_dir: string;
  readonly peer_url: string;
  readonly db_size: number;
  readonly etcd_cluster?: string | undefined;
  readonly unit?: string;
  /** By node, the versions of etcd that the members run. */
  readonly versions?: Readonly<Record<string, string>>;
}

/** Throws Failure `task-failed` if the host lacks the disk space or a fitting etcd, or has an unusable certificate. */
export async function checkNode(
  probe: Probe,
  given: NewMember,
): Promise<
  Pick<HostSettings, 'unit' | 'nextStart'> & { readonly freeMb: number; readonly newerVersion: string | undefined }
> {
  const freeMb = await freeMegabytes(probe, given.data_dir);
  const needed = megabytesFor(2 * given.db_size);
  if (freeMb < needed)
    throw new Failure(
      'task-failed',
      `${probe.name} has ${freeMb} MB free for ${given.data_dir}, but needs ${needed} MB`,
      {
        choices: [{ purpose: 'Free some disk space', command: `ssh ${probe.name} df -h ${given.data_dir}` }],
      },
    );
  const settings = await readSettings(probe, given.unit);
  const { unit, nextStart } = settings;
  const platform = platformOf(clusterNamed(probe, given.etcd_cluster));
  await platform.checkInstallation?.(probe, nextStart?.program);
  const newerVersion = await checkVersion(probe, settings, platform, given.versions ?? {});
  const peerHost = new URL(given.peer_url).hostname.replace(/^\[|\]$/g, '');
  const certificates = nextStart
    ? [
        { files: nextStart.peerCertificate, hosts: [peerHost] },
        { files: nextStart.serverCertificate, hosts: [] },
      ]
    : [];
  // On the other platforms, the host gets the present authorities when its member is added.
  const outdated =
    nextStart && platform.reissuesCertificates ? await findOutdatedAuthorities(probe, nextStart) : undefined;
  for (const { files, hosts } of certificates) {
    const fault = await certificateProblem(probe, files, hosts, outdated?.get(files.authority ?? ''));
    if (fault === undefined) continue;
    const renewed = unit.state !== 'inactive' && !fault.foreign;
    const site = { etcd_cluster: nameToRepeat(clusterNamed(probe, given.etcd_cluster)) };
    const renew = {
      purpose: 'To renew it',
      command: { playbook: 'renew-certificate', inputs: { node: probe.name }, site },
    };
    throw new Failure(
      'task-failed',
      `the certificate of etcd on ${probe.name} ${fault.why}`,
      renewed ? { choices: [renew] } : howToReplace(platform, probe.name, files.cert ?? '', peerHost),
    );
  }
  return { unit, nextStart, freeMb, newerVersion };
}

/**
 * Throws Failure `version-refused` if the host's etcd has an older minor version than the cluster, which it could not
 * join. Returns its version if that is a newer one than any member's.
 */
async function checkVersion(
  probe: Probe,
  own: HostSettings,
  { advice, etcd, traits }: Platform,
  versions: Readonly<Record<string, string>>,
): Promise<string | undefined> {
  const [member] = Object.keys(versions);
  // A static pod gets the image of the cluster's configuration.
  if (member === undefined || etcd.supervisor !== undefined) return undefined;
  // Unless the host keeps a unit of its own, it gets one that starts the same program as those of the members.
  const keepsUnit = own.nextStart !== undefined && !traits.writes_settings;
  const installed = await orNothing(async () =>
    readInstalledVersion(probe, keepsUnit ? own : await readSettings(otherHost(probe, member))),
  );
  if (installed === undefined) return undefined;
  const running = Object.values(versions).toSorted(compareVersions);
  if (running.every(version => isNewerSeries(version, installed))) {
    const message = `${probe.name} has etcd ${installed}, which cannot join a cluster that runs ${running[0]}`;
    throw new Failure('version-refused', message, advice.install([probe.name]));
  }
  return running.every(version => isNewerSeries(installed, version)) ? installed : undefined;
}

/** Explains how a node that runs no member gets a new certificate instead of the one at `path`. */
function howToReplace({ advice, reissuesCertificates }: Platform, name: string, path: string, address: string): Advice {
  const create = advice.createCertificate?.(path, address);
  if (create) return { choices: [{ purpose: 'To create a new one', command: onNode({ name }, create) }] };
  const moveAside = shellCommand(['ssh', name, 'mv', '--backup=numbered', path, `${path}.old`]);
  if (advice.createCertificate) return { note: `have a new one issued, and put it at ${path} on ${name}` };
  const purpose = `Move it aside, so that ${reissuesCertificates ? 'BCM' : 'quorate'} issues a new one`;
  return { choices: [{ purpose, command: moveAside }] };
}

/**
 * Explains what is wrong with a certificate. Returns undefined if it is valid, does not exist yet, or is not
 * configured.
 */
async function certificateProblem(
  probe: Probe,
  { cert, authority }: CertificateFiles,
  hosts: readonly string[],
  present: readonly X509Certificate[] | undefined,
): Promise<{ readonly why: string; readonly foreign?: true } | undefined> {
  const textOf = (path: string | undefined) => (path === undefined ? undefined : readText(probe, path));
  const [pem, authorities] = await Promise.all([textOf(cert), textOf(authority)]);
  if (pem === undefined) return undefined;
  if (authority !== undefined && authorities === undefined)
    return { why: `is from another etcd cluster: ${authority} does not exist`, foreign: true };
  const certificate = readCertificate(pem, present?.join('') ?? authorities ?? '', '');
  const why = certificate ? certificateFault(certificate, hosts, probe.clock.now()) : 'cannot be read';
  return why === undefined ? undefined : { why };
}
