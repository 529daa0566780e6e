import type { DataPaths, Probe } from '../host.ts';
import type { Service } from './service.ts';
import type { HostSettings } from './settings.ts';

/** The subset of `Platform` that the etcd client and the guards use. Every probe carries the one for its cluster. */
export interface MemberPlatform {
  /** The member's process on a host: its state, its log, and the commands for a person. */
  readonly etcd: Service;
  /**
   * Reads whether a host has an etcd, what it runs with, and what it would be started with. `unit` names another unit of systemd than
   * `etcd`. Throws Failure `unknown-state` if the host does not say.
   */
  readSettings(host: Probe, unit?: string): Promise<HostSettings>;
  /**
   * Reads which member owns the data in these directories. Returns the lines that `etcd/client/survey/member-data.ts`
   * parses.
   */
  readMemberData(host: Probe, paths: DataPaths): Promise<string>;
  /**
   * Returns the etcd program that the next start would use, so that it can be run standalone; undefined if none is set
   * up. Throws Failure if it cannot be run standalone.
   */
  findEtcd(host: Probe, settings: HostSettings): Promise<string | undefined>;
  /** Returns the path of the etcdctl that belongs to the etcd `program`, which is undefined if the host has none. */
  findEtcdctl(host: Probe, program: string | undefined): Promise<string>;
  /** Returns the path of etcdutl, on a platform that does not keep it beside etcdctl. */
  findEtcdutl?(host: Probe): Promise<string | undefined>;
  /** The unit that must be enabled for etcd to start at boot. Undefined if the platform sees to that itself. */
  readonly bootUnit?: string | undefined;
  /** True if the platform issues a new certificate to a member that starts without one. */
  readonly reissuesCertificates?: true;
  /** False if the platform's hosts cannot have an environment module for etcd, so quorate does not search for one. */
  readonly mayHaveModules: boolean;
  /** Says where a person changes a setting that is written in `file`. */
  placeOfSetting(file: string | undefined): string;
  /** Returns the hosts that control the cluster and may keep snapshots: the head node, or else this machine. */
  controlHosts(probe: Probe): readonly string[];
  /** The directory that the platform's head node shares with the nodes. */
  readonly sharedStorage?: string;
  /** The default of the input `backup_dir` for a cluster that has no directories of its own. */
  readonly backupDirectory: string;
}
