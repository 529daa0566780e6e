// The flags of etcd that a user may change on a running cluster, and how they are written.
import type { Advice } from '../../core/commands/advice.ts';
import { offer } from '../../core/commands/choice.ts';
import { parseOptions } from './settings.ts';

/** Maps flag names, without their leading dashes, to values. A null value removes the flag. */
export type Options = Readonly<Record<string, string | number | boolean | null>>;

const FIXED: readonly { readonly names: RegExp; readonly reason: string; readonly instead: Advice }[] = [
  {
    names: /^(name|data-dir|wal-dir)$/,
    reason: 'identifies a member or the location of its data',
    instead: { choices: [offer('To replace the member by one with the new value, see', 'quorate doc migrate-member')] },
  },
  {
    names: /^(initial-cluster.*|discovery.*|force-new-cluster|proxy.*)$/,
    reason: 'decides which cluster a member belongs to',
    instead: { choices: [offer('To change the members, see', 'quorate doc add-member')] },
  },
  {
    names: /^(initial-advertise-peer|advertise-client|listen-peer|listen-client)-urls$/,
    reason: 'holds the address of one member',
    instead: {
      choices: [offer('Change it on each host separately. For a peer URL, see', 'quorate doc update-peer-url')],
    },
  },
  {
    names: /^(peer-)?((client-)?(cert|key)-file|trusted-ca-file|auto-tls)$/,
    reason: 'decides how the members recognize each other',
    instead: {
      choices: [
        offer('For new certificates, see', 'quorate doc renew-certificate'),
        offer('For a new authority, see', 'quorate doc rotate-authority'),
      ],
    },
  },
  { names: /^config-file$/, reason: 'replaces all other settings', instead: { note: 'set individual flags instead' } },
  { names: /^(version|help)$/, reason: 'is not a setting', instead: { note: 'leave it out' } },
];

/** Explains why a flag cannot be changed for a whole cluster; undefined if it can. */
export const whyFixed = (name: string): Omit<(typeof FIXED)[number], 'names'> | undefined =>
  FIXED.find(({ names }) => names.test(name));

/** True for the TLS flags. A configuration file stores these in sections, under different names. */
export const isAboutTls = (name: string): boolean =>
  /^(peer-.*|client-.*|(cert|key|trusted-ca)-file|auto-tls)$/.test(name);

/** The other flags that a configuration file has under another name, or not at all, in some version of etcd. */
const RENAMED_IN_FILE = [
  'socket-reuse-port',
  'socket-reuse-address',
  'raft-read-timeout',
  'raft-write-timeout',
  'experimental-snapshot-catchup-entries',
  'experimental-peer-skip-client-san-verification',
];

/** True if etcd would ignore the flag's name as a key of a configuration file. */
export const hasOtherNameInFile = (name: string): boolean => isAboutTls(name) || RENAMED_IN_FILE.includes(name);

/**
 * Converts a flag's value to the type that it needs in a configuration file. etcd rejects a string there if it expects
 * a number, a boolean or a list, and vice versa.
 */
export function configValue(name: string, text: string): string | number | boolean | readonly string[] {
  if (['cipher-suites', 'log-outputs'].includes(name)) return text.split(',');
  return !['name', 'auto-compaction-retention'].includes(name) && /^(-?\d+|true|false)$/.test(text)
    ? JSON.parse(text)
    : text;
}

/**
 * Applies options to a list of flags, such as that of BCM's role. Flags that already have their value keep their form
 * and place.
 */
export function withFlags(words: readonly string[], options: Options): string[] {
  const present = parseOptions(words);
  const changed = Object.keys(options).filter(
    name => (present.get(name) ?? null) !== (options[name]?.toString() ?? null),
  );
  // A flag's value may be a separate list item, so find the flag that each item belongs to.
  const flagOf = (at: number): string => words.slice(0, at + 1).findLast(word => /^\s*--?[a-z]/.test(word)) ?? '';
  const kept = words.filter((_, at) => !changed.includes(/[a-z][\w-]*/.exec(flagOf(at))?.[0] ?? ''));
  return [...kept, ...changed.filter(name => options[name] !== null).map(name => `--${name}=${options[name]}`)];
}

/**
 * Returns the flags in which two lists differ, with null for a removed one. Flags that only count at a member's first
 * start are left out, because a platform need not restart it for those.
 */
export function changedFlags(
  before: readonly string[],
  after: readonly string[],
): Readonly<Record<string, string | null>> {
  const [was, is] = [parseOptions(before), parseOptions(after)];
  const names = [...was.keys(), ...is.keys()].filter(name => !name.startsWith('initial-cluster'));
  return Object.fromEntries(
    names.filter(name => was.get(name) !== is.get(name)).map(name => [name, is.get(name) ?? null]),
  );
}
