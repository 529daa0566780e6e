// Names the ways in which a rebuilt node differs from the old one, as far as the copy shows them.
import type { CopiedFiles } from '../../../etcd/client/offsite/open.ts';
import { rename } from '../../systemd/renaming.ts';
import { isManifest, isNotTakenOver, type NewNode, realPathOf, wordsInManifests } from './new-node.ts';
import type { OldNode } from './old-node.ts';

/** The flags that name a file which must exist. The schedule collects the same ones. */
const FILE_FLAG = /^--[a-z-]*(config|file|key|certificate)=\//;

export function differencesOf(old: OldNode, node: NewNode, installed: CopiedFiles): readonly string[] {
  const named = new Set(wordsInManifests(old).flatMap(({ word, path }) => (FILE_FLAG.test(word) ? path : [])));
  const isMissing = (path: string): boolean => !installed.has(realPathOf(old, path)) && !isNotTakenOver(old, path);
  const renaming = new Map([[old.address, node.address]]);
  const hasOldAddress = (text: string): boolean => rename(text, renaming) !== text;
  const among = (test: (path: string, text: string) => boolean): readonly string[] =>
    [...installed].flatMap(([path, { bytes }]) => (test(path, bytes.toString()) ? path : []));
  const lists: readonly (readonly [paths: readonly string[], difference: string])[] = [
    [[...named].filter(isMissing), 'a manifest names these files, but the copy lacks them, so put them there yourself'],
    [
      [...old.files.keys()].filter(isMissing),
      'these files of the copy are not installed, because no manifest names them',
    ],
    [among((path, text) => !isManifest(path) && hasOldAddress(text)), `these files still name ${old.address}`],
    [among(path => ((old.files.get(path)?.mode ?? 0) & 0o111) !== 0), 'these files are no longer executable'],
  ];
  return [
    ...lists.flatMap(([paths, difference]) =>
      paths.length > 0 ? `${difference}: ${paths.toSorted().join(', ')}` : [],
    ),
    "its certificates and kubeconfigs are new, and the kubelet gets kubeadm's default flags, because no copy has its own",
  ];
}
