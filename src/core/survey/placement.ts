import type { Probe } from '../host.ts';

/** The part of a `Probe` that maps addresses and members to inventory hosts. */
export type HostLocator = Pick<Probe, 'hostAt' | 'clusterCache'>;

/** The part of a `HostLocator` that is needed to find a member's host. */
export interface MemberLocator extends Pick<Probe, 'hostAt'> {
  readonly clusterCache: { readonly memberHosts: ReadonlyMap<string, string> };
}

/** Each of these addresses refers to the local machine, so none identifies a host. */
const LOOPBACK: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '::1']);

/** The host name or address in a URL, without the brackets of IPv6. It is empty if the URL is invalid. */
export const hostOfUrl = (url: string): string => URL.parse(url)?.hostname.replace(/^\[|\]$/g, '') ?? '';

export const hostsInUrls = (urls: readonly string[]): readonly string[] => urls.map(hostOfUrl).filter(Boolean);

/** The host names or addresses in these URLs that can identify a host. */
export function addressesIn(urls: readonly string[]): readonly string[] {
  return hostsInUrls(urls).filter(address => !LOOPBACK.has(address));
}

/** Returns the inventory hosts that these URLs lead to, each once. */
export function hostsAt(locator: MemberLocator, urls: readonly string[]): readonly string[] {
  return [...new Set(addressesIn(urls).flatMap(address => locator.hostAt(address) ?? []))];
}

/**
 * Returns the inventory host on which a member runs. If its URLs lead to no host or to several, the place of its data
 * decides. The member's name is ignored, because it may equal the name of any host.
 */
export function hostOfMember(locator: MemberLocator, id: string, urls: readonly string[]): string | undefined {
  const [first, second] = hostsAt(locator, urls);
  const withData = locator.clusterCache.memberHosts.get(id);
  return second === undefined ? (first ?? withData) : (withData ?? first);
}
