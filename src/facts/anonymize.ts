// Replaces a site's host names and addresses with placeholders, so that a report can be shared outside the site.

import { isIPv4, isIPv6 } from 'node:net';
import { isStandardWord } from './standard-words.ts';

/** These addresses reveal nothing about a site, and have a meaning of their own. */
const COMMON = /^(127\.|0\.0\.0\.0$|255\.|::1?$)/;

const isOwn = (name: string): boolean =>
  /\p{L}/u.test(name) && !name.replace(/^ip6-/, '').split('.').every(isStandardWord);

/** A longer row of small numbers is an object identifier, as in a certificate. */
const IPV4 = /(?<!\d|\b\d{1,3}\.)\d{1,3}(?:\.\d{1,3}){3}(?!\d|\.\d{1,3}\b)/g;
const WITH_COLONS = /(?<![\w:])[\da-f]{0,4}(?::[\da-f]{0,4}){2,8}(?![\w:])/gi;
const HARDWARE_ADDRESS = /^[\da-f]{2}(:[\da-f]{2}){5}$/i;

/**
 * Returns a function that gives every name and address the same placeholder each time. Names keep their order and
 * addresses their form, so that the text still means the same. The domain of a full name is replaced too.
 */
export function consistentPlaceholders(names: readonly string[]): (text: string) => string {
  const own = names.map(name => name.toLowerCase()).filter(name => !name.includes(':'));
  const hosts = [...new Set(own.map(name => name.replace(/\..*/s, '')))].filter(isOwn).toSorted();
  const domains = [...new Set(own.flatMap(name => /^[^.]+\.(.+)$/s.exec(name)?.[1] ?? []))].filter(isOwn);
  const numbered = (index: number): string => String(index + 1).padStart(String(hosts.length).length, '0');
  const words = new Map([
    ...hosts.map((host, index) => [host, `host${numbered(index)}`] as const),
    ...domains.map((domain, index) => [domain, `domain${index + 1}.example`] as const),
  ]);
  const longestFirst = [...words.keys()].toSorted((a, b) => b.length - a.length).map(RegExp.escape);
  const word = new RegExp(`(?<![a-z\\d])(?:${longestFirst.join('|') || '(?!)'})(?![a-z\\d])`, 'gi');
  const replaceAddresses = addressReplacer();
  return text => replaceAddresses(text.replace(word, found => words.get(found.toLowerCase()) ?? found));
}

/** The placeholders for IP addresses are from the ranges for benchmarks (RFC 2544) and for documentation (RFC 3849). */
export function addressReplacer(): (text: string) => string {
  const addresses = new Map<string, number>();
  const otherAddress = (address: string): string => {
    const isHardware = HARDWARE_ADDRESS.test(address);
    if (COMMON.test(address) || !(isIPv4(address) || isIPv6(address) || isHardware)) return address;
    const number = addresses.getOrInsertComputed(address.toLowerCase(), () => addresses.size + 1);
    const bytes = [number >> 8, number & 255];
    if (isHardware) return `02:00:00:00:${bytes.map(byte => byte.toString(16).padStart(2, '0')).join(':')}`;
    return isIPv4(address) ? `198.18.${bytes.join('.')}` : `2001:db8::${number.toString(16)}`;
  };
  return text => text.replace(IPV4, otherAddress).replace(WITH_COLONS, otherAddress);
}
