import { type Classification, type Classifier, type Effect, stops, wipes } from '../effects.ts';
import { readHosts } from '../hosts.ts';
import { readOptions } from '../options.ts';
import { contentOverwrittenAt, contentUnder, type EtcdContent, MANIFEST, placesManifest } from '../paths.ts';

/**
 * Returns the worst effect of losing these paths, or a plain change if none belongs to etcd. Losing the certificates
 * counts as a stop, because etcd keeps running but accepts no new connections.
 */
function classifyLoss(held: readonly (EtcdContent | undefined)[]): Classification {
  if (held.includes('data')) return wipes;
  return held.includes('certificates') ? stops : 'changes';
}

const WRITES_MANIFEST: readonly Effect[] = [{ kind: 'service', effect: 'stop', path: MANIFEST }];

const nonOptions = (args: readonly string[]): readonly string[] => args.filter(word => !word.startsWith('-'));

/** rm, rmdir, unlink, shred, truncate, umount, wipefs and mkfs remove the named paths and everything inside them. */
export const remove: Classifier = ({ args, folder }) =>
  classifyLoss(nonOptions(args).map(path => contentUnder(path, folder)));

export const move: Classifier = ({ args, folder }) => {
  const { operands, given } = readOptions(
    args,
    '-t: --target-directory: -S: --suffix: --backup? -b -f -i -n -u -v -T -Z',
    'anywhere',
  );
  const target = given.get('-t')?.at(-1) ?? given.get('--target-directory')?.at(-1) ?? operands.at(-1) ?? '';
  if (placesManifest(operands, target, folder)) return WRITES_MANIFEST;
  return classifyLoss([
    ...operands.filter(path => path !== target).map(path => contentUnder(path, folder)),
    contentOverwrittenAt(target, folder),
  ]);
};

/** cp, install, ln, scp and similar programs overwrite their last path. */
export const copyTo: Classifier = ({ args, folder }) => {
  const { operands, given } = readOptions(args, '-t: --target-directory: -m: --mode: -o: -g: -S: -d', 'anywhere');
  const named = given.get('-t') ?? given.get('--target-directory');
  const targets = given.has('-d') ? operands : (named ?? operands.slice(-1));
  return targets.some(target => placesManifest(operands, target, folder))
    ? WRITES_MANIFEST
    : classifyWrite(targets, folder);
};

/** Mounting over a directory hides its contents, so it is treated like removing them. */
export const mount: Classifier = ({ args, folder }) => {
  const { operands, given } = readOptions(
    args,
    '-t: --types: -o: --options: -U: -L: -O: --source: --target: -a --all -l --show-labels -B --bind -R --rbind -M --move -r -w -v -n -f',
    'anywhere',
  );
  const targets = given.get('--target') ?? operands.slice(-1);
  return targets.length === 0 && !given.has('-a') && !given.has('--all')
    ? undefined
    : classifyLoss(targets.map(path => contentUnder(path, folder)));
};

/** Analyses a call of rsync. Its target may be on another host, as in `rsync -a x/ node002:/var/lib/etcd/`. */
export const rsync: Classifier = call => {
  const options = nonOptions(call.args);
  if (call.args.some(word => /^(--dry-run|--list-only|-[a-zA-Z]*n[a-zA-Z]*)$/.test(word))) return undefined;
  // With `--delete`, a target that contains the data directory destroys it too.
  const deletes = call.args.some(word => /^--del(ete.*)?$/.test(word));
  if (deletes && contentUnder(options.at(-1) ?? '', call.folder) !== undefined)
    return classifyLoss([contentUnder(options.at(-1) ?? '', call.folder)]);
  const sources = call.args.includes('--remove-source-files') ? options.slice(0, -1) : [];
  const emptied = sources.map(path => contentUnder(path, call.folder));
  return emptied.some(held => held !== undefined)
    ? classifyLoss(emptied)
    : classifyWrite(options.slice(-1), call.folder);
};

function classifyWrite(targets: readonly string[], folder: string | undefined): Classification {
  for (const target of targets) {
    const [, host, path] = /^([^/:]+)::?(.*)$/.exec(target) ?? [];
    const found = classifyLoss([contentOverwrittenAt(path ?? target, host === undefined ? folder : undefined)]);
    if (!Array.isArray(found)) continue;
    return host === undefined ? found : found.map((effect: Effect) => ({ ...effect, hosts: readHosts([host]) }));
  }
  return 'changes';
}

/** Analyses programs that overwrite the named files: tee, `sed -i` and `perl -i`. */
export const overwrite: Classifier = ({ args, folder }) => {
  const found = classifyLoss(nonOptions(args).map(path => contentOverwrittenAt(path, folder)));
  return found === stops && nonOptions(args).some(path => placesManifest([], path, folder)) ? WRITES_MANIFEST : found;
};

export const sed: Classifier = call => {
  const isInPlace = call.args.some(word => /^(-[nErszu]*i.*|--in-place.*)$/.test(word));
  if (isInPlace) return overwrite(call);
  const { operands, given, understood } = readOptions(
    call.args,
    '-n --quiet --silent -E -r --regexp-extended -e: -z -u',
    'anywhere',
  );
  const scripts = given.get('-e') ?? operands.slice(0, 1);
  // Only these simple sed commands count as read-only, because others can write files (`w`) or run programs (`e`).
  const prints = /^(\d+|\$)?(,(\d+|\$))?[pdq]$|^s([/|,#])(?:(?!\4).)*\4(?:(?!\4).)*\4[gpiI\d]*$/;
  return understood && scripts.every(script => prints.test(script)) ? 'read-only' : undefined;
};

export const dd: Classifier = ({ args, folder }) =>
  classifyLoss(args.filter(word => word.startsWith('of=')).map(word => contentOverwrittenAt(word.slice(3), folder)));

export const tar: Classifier = ({ args, folder }) => {
  const isList = /^-?[a-zA-Z]*t/.test(args[0] ?? '') || args.includes('--list');
  if (isList) return undefined;
  const { given } = readOptions(args.slice(1), '-C: --directory:', 'anywhere');
  const into = given.get('-C') ?? given.get('--directory') ?? (folder === undefined ? [] : [folder]);
  const extracts = /^-?[a-zA-Z]*x/.test(args[0] ?? '') || args.some(word => /^(--extract|--get|-x\w*)$/.test(word));
  const removed = args.includes('--remove-files') ? nonOptions(args).map(path => contentUnder(path, folder)) : [];
  return classifyLoss([...removed, ...(extracts ? into.map(path => contentOverwrittenAt(path, folder)) : [])]);
};

/**
 * Matches the modes and owners that keep etcd's access to its files: the owner's rights remain, or the owner is etcd.
 */
const KEEPS_ACCESS = /^(0?[67][0-7]{2}|([go]+[-+=][rwxX]*,?)+|u[+=]rwx?X?(,[go]+[-+=][rwxX]*)*|etcd([:.](etcd)?)?)$/;

/** chmod, chown, chattr and setfacl stop etcd if it can no longer read or write its own files. */
export const permissions: Classifier = ({ args, folder }) => {
  // In `chmod -r`, the `-r` is a mode that removes a permission, not an option.
  const [mode = '', ...paths] = args.filter(word => !word.startsWith('-') || /^-[rwx]+$/.test(word));
  if (KEEPS_ACCESS.test(mode)) return 'changes';
  const isDeep = args.some(word => /^(-[a-zA-Z]*R[a-zA-Z]*|--recursive)$/.test(word));
  const reached = isDeep ? contentUnder : contentOverwrittenAt;
  return paths.some(path => reached(path, folder) !== undefined) ? stops : 'changes';
};
