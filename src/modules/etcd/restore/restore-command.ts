// Builds the command that restores a snapshot with the installed version of etcd. See
// etcd.io/docs/v3.7/op-guide/recovery.

export interface RestoreOptions {
  readonly snapshot: string;
  readonly name: string;
  readonly members: readonly string[];
  readonly token: string;
  readonly bump_revision: number;
}

/** Returns the arguments of the restore command. `hasChecksum` is false for a plain copy of a database. */
export function restoreWords(
  { snapshot, name, members, token, bump_revision }: RestoreOptions,
  target: { readonly peerUrls: readonly string[]; readonly dataDir: string; readonly hasChecksum: boolean },
): readonly string[] {
  const words = [
    'snapshot',
    'restore',
    snapshot,
    `--name=${name}`,
    `--initial-cluster=${members.join(',')}`,
    `--initial-cluster-token=${token}`,
    `--initial-advertise-peer-urls=${target.peerUrls.join(',')}`,
    `--data-dir=${target.dataDir}`,
  ];
  if (bump_revision > 0) words.push(`--bump-revision=${bump_revision}`, '--mark-compacted');
  if (!target.hasChecksum) words.push('--skip-hash-check');
  return words;
}
