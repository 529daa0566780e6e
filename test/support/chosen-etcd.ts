// QUORATE_ETCD names a folder with etcd, etcdctl and etcdutl, which the tests then use in place of Debian's.
import { resolve } from 'node:path';
import type { EtcdChoice } from '../../src/lab/image/etcd.ts';

const folder = process.env.QUORATE_ETCD ? resolve(process.env.QUORATE_ETCD) : undefined;

/** The etcd for tests that need 3.5 or newer. */
export const NEWER_ETCD: EtcdChoice = folder === undefined ? '3.5' : { folder };

/** Puts the chosen etcd into the options of `lab up`. A test that asks for 3.4 or for a folder is about that version. */
export function withChosenEtcd(options: readonly string[]): readonly string[] {
  if (folder === undefined) return options;
  const at = options.indexOf('--etcd');
  if (at === -1) return [...options, '--etcd', folder];
  return options[at + 1]?.startsWith('3.5') ? options.with(at + 1, folder) : options;
}
