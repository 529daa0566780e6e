// What CMDaemon does on a node. Every answer is undefined or false where the node can't be reached.
import type { CertificateOwner, EtcdUnit } from './etcd-unit.ts';
import type { NodeFile } from './node-file.ts';

export interface Inspection {
  /** The contents of etcd.service; undefined where there is none that CMDaemon wrote. */
  readonly unit: string | undefined;
  /** True where etcd runs, or is on its way to. */
  readonly running: boolean;
  /** True where the member's certificate is there. */
  readonly certificate: boolean;
  /** The kernel's identifier of this boot. */
  readonly bootId: string;
}

export interface ManagedNode {
  readonly name: string;
  inspect(): Promise<Inspection | undefined>;
  writeFiles(files: readonly NodeFile[]): Promise<boolean>;
  /** Writes etcd.service and the environment module, makes the spool directory where it is missing; etcd isn't touched. */
  installUnit(unit: EtcdUnit): Promise<boolean>;
  /** Starts etcd, or restarts it, and waits until it serves or has ended; still waiting for a quorum is running. */
  restart(): Promise<'running' | 'died' | undefined>;
  /** Stops and disables etcd. */
  stop(): Promise<boolean>;
  /** Reboots it in order, or by a reset; resolves when that was begun. */
  reboot(how: 'reboot' | 'reset'): Promise<void>;
  /** Removes what a FULL install leaves nothing of: certificates, units, data of etcd (`spool` where it is elsewhere). */
  wipe(spool: string | undefined): Promise<boolean>;
}

/** What is heard from a node: it came up or went down, etcd runs there or doesn't. */
export type News = 'up' | 'down' | 'running' | 'stopped';

/** Issues certificates for etcd. */
export interface CertificateAuthority {
  /** Makes the authority of an etcd cluster, and on this host what its clients need, where they are missing. */
  prepare(cluster: string): Promise<void>;
  /** A new certificate, with all other files that a node needs to be a member and to use etcdctl. */
  issue(owner: CertificateOwner): Promise<readonly NodeFile[]>;
}
