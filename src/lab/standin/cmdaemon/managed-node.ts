// The operations that CMDaemon performs on a node. Each returns undefined or false if the node is unreachable.
import type { CertificateOwner, EtcdUnit } from './etcd-unit.ts';
import type { NodeFile } from './node-file.ts';

export interface Inspection {
  /** The contents of etcd.service, or undefined if CMDaemon has not written one. */
  readonly unit: string | undefined;
  /** True if etcd is running or starting. */
  readonly running: boolean;
  /** True if the member's certificate exists. */
  readonly certificate: boolean;
  /** The kernel's identifier of this boot. */
  readonly bootId: string;
}

export interface ManagedNode {
  readonly name: string;
  inspect(): Promise<Inspection | undefined>;
  writeFiles(files: readonly NodeFile[]): Promise<boolean>;
  /**
   * Writes etcd.service and the environment module, and creates the spool directory if needed. Does not restart etcd.
   */
  installUnit(unit: EtcdUnit): Promise<boolean>;
  /**
   * Starts or restarts etcd, and waits until it serves or exits. An etcd that is still waiting for a quorum counts as
   * running.
   */
  restart(): Promise<'running' | 'died' | undefined>;
  /** Stops and disables etcd. */
  stop(): Promise<boolean>;
  /** Reboots the node cleanly or with a hard reset. Resolves once the reboot has begun. */
  reboot(how: 'reboot' | 'reset'): Promise<void>;
  switchOn?(): void;
  /**
   * Makes new ssh logins lead into the installer, or to the node's own system again. The installer has neither etcd nor
   * its data, and its systemctl ignores all commands. CMDaemon keeps its connection, and a boot ends the installer.
   */
  setInInstaller(isInInstaller: boolean): Promise<boolean>;
  /** Deletes the files that are neither in the software image nor covered by `excludes`, which are rules of rsync. */
  synchronize(excludes: readonly string[]): Promise<boolean>;
  /**
   * Removes what a FULL install erases: certificates, units and etcd's data. `spool` names a non-default data
   * directory.
   */
  wipe(spool: string | undefined): Promise<boolean>;
}

/** A report from a node's monitor: the node came up or went down, or its etcd is running or stopped. */
export type MonitorEvent = 'up' | 'down' | 'running' | 'stopped';

/** Issues certificates for etcd. */
export interface CertificateAuthority {
  /** Creates the CA of an etcd cluster and the client files on this host, unless they exist. */
  prepare(cluster: string): Promise<void>;
  /** Issues a certificate, and returns it with all other files that a node needs to be a member and to use etcdctl. */
  issue(owner: CertificateOwner): Promise<readonly NodeFile[]>;
}
