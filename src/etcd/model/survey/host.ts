// The results of surveying one host.

import type { Member, MemberStatus } from '../cluster.ts';
import type { Database } from '../database/database.ts';
import { effectiveSettings, type HostSettings } from '../settings.ts';
import type { ValueOrReason } from '../value-or-reason.ts';
import type { DataOwner } from '../wal.ts';

/**
 * Describes the data that a member has on disk. The timestamps are undefined if the host's clock is wrong.
 */
export interface MemberData extends DataOwner {
  /** The earliest time at which these data are known to have existed, here or in the place from which they were copied. */
  readonly createdMs: number | undefined;
  readonly writtenMs: number | undefined;
  /** True if etcd created these data from nothing, as one of the initial members of a new cluster. */
  readonly isFounder: boolean;
  /** Identifies the history of the data; see `Origin`. */
  readonly historyMs?: number | undefined;
  /** True if a restore is known to have created these data. */
  readonly isRestored?: boolean | undefined;
}

/** The etcd that the platform runs on a host, whether it is running or not. */
export interface Installation {
  readonly settings: HostSettings;
  readonly dataDir: string;
  /** The member data found on the host, or undefined if the data directory is empty. */
  readonly data: MemberData | undefined;
  /** The file system that should hold the data directory, if it is not mounted. */
  readonly unmounted: string | undefined;
  /** A folder in the data directory that has the layout of a data directory itself. */
  readonly nested?: string | undefined;
  /** All IP addresses of the host. */
  readonly addresses: readonly string[];
}

export interface SurveyedHost {
  readonly name: string;
  readonly installation: ValueOrReason<Installation>;
  /** The status that the host's etcd reports. Reading it needs no quorum. */
  readonly status: ValueOrReason<MemberStatus>;
  /** The member list from the host's etcd. It is read only if that etcd has a quorum and so serves clients. */
  readonly members: ValueOrReason<readonly Member[]>;
  /** The host's database file, which is read only if its etcd is not serving clients. */
  readonly database: ValueOrReason<Database>;
}

export const isServing = (host: SurveyedHost): boolean => 'value' in host.members;

export const runsEtcd = (host: SurveyedHost): boolean =>
  isServing(host) || ('value' in host.installation && host.installation.value.settings.running !== undefined);

/** The data that were found on a host; undefined if there are none, or if the host could not be read. */
export function dataFoundOn({ installation }: SurveyedHost): MemberData | undefined {
  return 'value' in installation ? installation.value.data : undefined;
}

/** The member that runs on a host, or else the one whose data were found there. */
export function ownerOn(host: SurveyedHost): DataOwner | undefined {
  return 'value' in host.status ? host.status.value : dataFoundOn(host);
}

/** Returns the host's revision, or undefined if neither etcd nor its database could be read. */
export function revisionOn({ status, database }: SurveyedHost): number | undefined {
  if ('value' in status) return status.value.revision;
  return 'value' in database ? database.value.revision : undefined;
}

/** The peer URL of an etcd that nobody has configured, such as the one that Debian's package starts. */
const DEFAULT_PEER_URL = /^http:\/\/(localhost|127\.0\.0\.1):2380$/;

export const isDefaultPeerUrl = (url: string): boolean => DEFAULT_PEER_URL.test(url);

/** True for an etcd that advertises only etcd's default peer URL, so that it cannot have peers. */
export function isUnconfigured({ installation, members }: SurveyedHost): boolean {
  if ('value' in members) return members.value.flatMap(({ peerUrls }) => peerUrls).every(isDefaultPeerUrl);
  if ('why' in installation) return false;
  return effectiveSettings(installation.value.settings)?.peerUrls.every(isDefaultPeerUrl) ?? false;
}
