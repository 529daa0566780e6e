import { type Classification, type Classifier, type Effect, stops, wipes } from '../effects.ts';
import { readHosts } from '../hosts.ts';
import { readOptions } from '../options.ts';
import { holdsData, holdsManifest, MANIFEST, overwritesData, placesManifest } from '../paths.ts';

/** The paths that a command removes, and those that it writes to. */
interface Paths {
  readonly removed?: readonly string[];
  readonly written?: readonly string[];
}

/** Returns the effect on etcd that the paths show outright. Any other harm is left to the proof. */
function classifyPaths({ removed = [], written = [] }: Paths, folder: string | undefined): Classification {
  if (removed.some(path => holdsData(path, folder)) || written.some(path => overwritesData(path, folder))) return wipes;
  if (written.some(path => placesManifest([], path, folder))) return WRITES_MANIFEST;
  return removed.some(path => holdsManifest(path, folder)) ? stops : 'changes';
}

const WRITES_MANIFEST: readonly Effect[] = [{ kind: 'service', effect: 'stop', path: MANIFEST }];

const nonOptions = (args: readonly string[]): readonly string[] => args.filter(word => !word.startsWith('-'));

/** rm, rmdir, unlink, shred, truncate, wipefs and mkfs remove the named paths and everything inside them. */
export const remove: Classifier = ({ args, folder }) => classifyPaths({ removed: nonOptions(args) }, folder);

export const move: Classifier = ({ args, folder }) => {
  const { operands, given } = readOptions(
    args,
    '-t: --target-directory: -S: --suffix: --backup? -b -f -i -n -u -v -T -Z',
    'anywhere',
  );
  const target = given.get('-t')?.at(-1) ?? given.get('--target-directory')?.at(-1) ?? operands.at(-1) ?? '';
  if (placesManifest(operands, target, folder)) return WRITES_MANIFEST;
  return classifyPaths({ removed: operands.filter(path => path !== target), written: [target] }, folder);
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

/** Analyses a call of rsync. Its target may be on another host, as in `rsync -a x/ node002:/var/lib/etcd/`. */
export const rsync: Classifier = call => {
  const options = nonOptions(call.args);
  if (call.args.some(word => /^(--dry-run|--list-only|-[a-zA-Z]*n[a-zA-Z]*)$/.test(word))) return undefined;
  // With `--delete`, a target that contains the data directory destroys it too.
  const deletes = call.args.some(word => /^--del(ete.*)?$/.test(word));
  const sources = call.args.includes('--remove-source-files') ? options.slice(0, -1) : [];
  const found = classifyPaths({ removed: [...sources, ...(deletes ? options.slice(-1) : [])] }, call.folder);
  return found === 'changes' ? classifyWrite(options.slice(-1), call.folder) : found;
};

function classifyWrite(targets: readonly string[], folder: string | undefined): Classification {
  for (const target of targets) {
    const [, host, path] = /^([^/:]+)::?(.*)$/.exec(target) ?? [];
    const found = classifyPaths({ written: [path ?? target] }, host === undefined ? folder : undefined);
    if (!Array.isArray(found)) continue;
    return host === undefined ? found : found.map((effect: Effect) => ({ ...effect, hosts: readHosts([host]) }));
  }
  return 'changes';
}

/** Analyses programs that overwrite the named files: tee, `sed -i` and `perl -i`. */
export const overwrite: Classifier = ({ args, folder }) => classifyPaths({ written: nonOptions(args) }, folder);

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
  classifyPaths({ written: args.filter(word => word.startsWith('of=')).map(word => word.slice(3)) }, folder);

export const tar: Classifier = ({ args, folder }) => {
  const isList = /^-?[a-zA-Z]*t/.test(args[0] ?? '') || args.includes('--list');
  if (isList) return undefined;
  const { given } = readOptions(args.slice(1), '-C: --directory:', 'anywhere');
  const into = given.get('-C') ?? given.get('--directory') ?? (folder === undefined ? [] : [folder]);
  const extracts = /^-?[a-zA-Z]*x/.test(args[0] ?? '') || args.some(word => /^(--extract|--get|-x\w*)$/.test(word));
  const removed = args.includes('--remove-files') ? nonOptions(args) : [];
  return classifyPaths({ removed, written: extracts ? into : [] }, folder);
};
